# helm test: a key is written, read and deleted, by the CLI in the server's image.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "kv-cluster.name" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: kv-cluster-test
    app.kubernetes.io/instance: {{ include "kv-cluster.name" . }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: {{ .Values.test.timeoutSeconds }}
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    {{- if not (dig "pod" "assignedUser" false .Values.spec) }}
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    {{- end }}
    seccompProfile: {type: RuntimeDefault}
  {{- with .Values.spec.image.pullSecrets }}
  imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
  {{- end }}
  containers:
  - name: kv
    image: "{{ .Values.spec.image.repository }}:{{ include "kv-cluster.version" . }}{{ with .Values.spec.image.digest }}@{{ . }}{{ end }}"
    imagePullPolicy: {{ default "IfNotPresent" .Values.spec.image.pullPolicy }}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    resources:
      requests: {cpu: 50m, memory: 128Mi}
      limits: {memory: 256Mi}
    env:
    - name: RINGHOLD_ENDPOINTS
      value: {{ include "kv-cluster.name" . }}:7400
    - name: XDG_STATE_HOME
      value: /tmp
    {{- if include "kv-cluster.hasTls" . }}
    - {name: RINGHOLD_CACERT, value: /tls/ca.crt}
    - {name: RINGHOLD_CERT, value: /tls/tls.crt}
    - {name: RINGHOLD_CERT_KEY, value: /tls/tls.key}
    {{- end }}
    command: [bash, -c]
    args:
    - |
      key=helm-test/$RANDOM$RANDOM
      until kv put "$key" "it works"; do echo "waiting for the cluster"; sleep 3; done
      read=$(kv get "$key") && kv del "$key" || exit
      echo "written, read: $read"
      [[ $read == "it works" ]]
    volumeMounts:
    - {name: tmp, mountPath: /tmp}
    {{- if include "kv-cluster.hasTls" . }}
    - {name: tls, mountPath: /tls, readOnly: true}
    {{- end }}
  volumes:
  {{- if include "kv-cluster.hasTls" . }}
  - name: tls
    secret: {secretName: {{ dig "tls" "secretName" (printf "%s-tls" (include "kv-cluster.name" .)) .Values.spec }}}
  {{- end }}
  - name: tmp
    emptyDir: {}
