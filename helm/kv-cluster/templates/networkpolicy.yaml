{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "kv-cluster.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kv-cluster.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "kv-cluster.podLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  # peers
  - from:
    - podSelector:
        matchLabels: {{- include "kv-cluster.podLabels" . | nindent 10 }}
    ports: [{port: 7400, protocol: TCP}, {port: 7500, protocol: TCP}]
  # clients, backups, and helm test
  - from:
    - podSelector:
        matchLabels:
          ringhold.io/backup-of: {{ include "kv-cluster.name" . }}
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: kv-cluster-test
          app.kubernetes.io/instance: {{ include "kv-cluster.name" . }}
    {{- with .Values.networkPolicy.clients }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    ports: [{port: 7400, protocol: TCP}, {port: 7600, protocol: TCP}]
  {{- if .Values.spec.external }}
  # clients outside of Kubernetes
  - ports: [{port: 7400, protocol: TCP}]
    {{- with .Values.networkPolicy.external }}
    from: {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  {{- with .Values.networkPolicy.monitoring }}
  - from: {{- toYaml . | nindent 4 }}
    ports: [{port: 7700, protocol: TCP}]
  {{- end }}
  {{- with .Values.networkPolicy.operator }}
  - from: {{- toYaml . | nindent 4 }}
    ports: [{port: 7400, protocol: TCP}]
  {{- end }}
{{- end }}
