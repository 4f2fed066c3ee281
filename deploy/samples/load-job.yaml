# A Job that loads records into the cluster "orders", from inside. Loading a file again is safe, so the Job may be retried.
#   kubectl create configmap records --from-file=records.ndjson     (up to 1 MiB; more comes from a volume)
#   kubectl apply -f deploy/samples/load-job.yaml && kubectl logs -f job/load-records
apiVersion: batch/v1
kind: Job
metadata:
  name: load-records
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {app.kubernetes.io/name: load-records}
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001 # on OpenShift, leave out these three ids
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: kv
        image: ringhold/kv-server:0.3.0
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        env:
        - {name: RINGHOLD_ENDPOINTS, value: "orders:7400"}
        - {name: RINGHOLD_CACERT, value: /tls/ca.crt}
        - {name: RINGHOLD_CERT, value: /tls/tls.crt}
        - {name: RINGHOLD_CERT_KEY, value: /tls/tls.key}
        - {name: XDG_STATE_HOME, value: /tmp}
        command: [kv, load, /records/records.ndjson]
        resources:
          requests: {cpu: 100m, memory: 128Mi}
          limits: {memory: 384Mi}
        volumeMounts:
        - {name: records, mountPath: /records, readOnly: true}
        - {name: tls, mountPath: /tls, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: tls # of administrators; an application has a role of its own: docs/operate/security.md
        secret: {secretName: orders-admin}
      - name: records
        configMap: {name: records}
      - name: tmp
        emptyDir: {}
