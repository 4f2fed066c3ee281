{{- if .Values.crds.install }}
{{- range $kind := list "kvclusters" "kvkeyspaces" "kvroles" "kvusers" "kvbackups" "kvbackupschedules" }}
{{- $file := printf "files/%s.ringhold.io-v1.yml" $kind }}
{{- $crd := $.Files.Get $file | fromYaml }}
{{- if not (hasKey $crd "spec") }}
{{- fail (printf "this chart was not packed whole: %s is missing (make manifests)" $file) }}
{{- end }}
{{- $_ := set $crd.metadata "annotations" (merge (dict "helm.sh/resource-policy" "keep") (default dict $crd.metadata.annotations)) }}
{{- $_ := set $crd.metadata "labels" (merge (fromYaml (include "kv-operator.labels" $)) (default dict $crd.metadata.labels)) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
