{{- $spec := deepCopy .Values.spec }}
{{- if lt (int $spec.replicas) (int $spec.replicationFactor) }}
{{- fail (printf "spec.replicas is %d: %d copies of each key need as many nodes at least" (int $spec.replicas) (int $spec.replicationFactor)) }}
{{- end }}
{{- if include "kv-cluster.hasTls" . }}
{{- $_ := set $spec "tls" (default dict $spec.tls) }}
{{- else if $spec.tls }}
{{- fail "spec.allowUnauthenticated is for a cluster without TLS, so remove it or the fields of spec.tls" }}
{{- else }}
{{- $_ := set (unset $spec "tls") "allowUnauthenticated" true }}
{{- end }}
{{- /* The API server refuses a change of shards, so a cluster that was made with another default keeps its number. */}}
{{- if and .Release.IsUpgrade (eq (int $spec.shards) 1) }}
{{- with lookup "ringhold.io/v1alpha1" "KvCluster" .Release.Namespace (include "kv-cluster.name" .) }}
{{- $_ := set $spec "shards" .spec.shards }}
{{- end }}
{{- end }}
apiVersion: ringhold.io/v1alpha1
kind: KvCluster
metadata:
  name: {{ include "kv-cluster.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "kv-cluster.labels" . | nindent 4 }}
    {{- with .Values.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec: {{- set $spec "version" (include "kv-cluster.version" .) | toYaml | nindent 2 }}
