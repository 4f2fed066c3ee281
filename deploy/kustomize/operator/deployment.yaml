apiVersion: apps/v1
kind: Deployment
metadata:
  name: kv-operator
  namespace: ringhold-system
  labels:
    app.kubernetes.io/name: kv-operator
    app.kubernetes.io/instance: kv-operator
    app.kubernetes.io/part-of: ringhold
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: kv-operator
      app.kubernetes.io/instance: kv-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kv-operator
        app.kubernetes.io/instance: kv-operator
        app.kubernetes.io/part-of: ringhold
        app.kubernetes.io/component: operator
    spec:
      serviceAccountName: kv-operator
      # Kubernetes moves the operator 30 s after it has marked the node as unreachable. The default is 5 minutes.
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: kv-operator
        image: ringhold/kv-operator:0.3.0
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        env:
        - name: KV_OPERATOR_NAMESPACES
          value: ""
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        ports:
        - {name: management, containerPort: 7700}
        startupProbe:
          httpGet: {path: /q/health/started, port: management}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 60
        livenessProbe:
          httpGet: {path: /q/health/live, port: management}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /q/health/ready, port: management}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests: {cpu: 50m, memory: 256Mi}
          limits: {memory: 384Mi}
        volumeMounts:
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: tmp
        emptyDir: {}
