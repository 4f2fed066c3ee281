{{- $name := include "kv-cluster.name" . }}
{{- if and .Values.metrics.podMonitor.enabled (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PodMonitor") }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "kv-cluster.labels" . | nindent 4 }}
    {{- with .Values.metrics.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The rules ask for job="ringhold".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "kv-cluster.podLabels" . | nindent 6 }}
  podMetricsEndpoints:
  - port: management
    path: /q/metrics
    interval: {{ .Values.metrics.podMonitor.interval }}
    {{- if include "kv-cluster.hasTls" . }}
    scheme: https
    # By address, for which the certificates are not made out.
    tlsConfig: {insecureSkipVerify: true}
    {{- end }}
    relabelings:
    # The rules and the dashboard tell clusters apart by it.
    - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_instance]
      targetLabel: cluster
{{- end }}
{{- if and .Values.metrics.prometheusRule.enabled (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "kv-cluster.labels" . | nindent 4 }}
    {{- with .Values.metrics.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- /* The file is about all clusters; each release is about its own. */}}
  {{- $own := printf "namespace=%q, cluster=%q" .Release.Namespace $name }}
  {{- regexReplaceAll "(?m)^#.*\n" (.Files.Get "rules/ringhold.yml") "" | replace "cluster!=\"\"" $own | nindent 2 }}
{{- end }}
{{- if .Values.metrics.grafanaDashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "kv-cluster.labels" . | nindent 4 }}
    {{- with .Values.metrics.grafanaDashboard.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  ringhold.json: {{ .Files.Get "dashboards/ringhold.json" | toJson }}
{{- end }}
