image:
  repository: ringhold/kv-operator
  # -- If empty, the appVersion of the chart.
  tag: ""
  # -- sha256:... If set, it is used instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# -- Secrets for the image registry, such as [{name: registry}].
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

# -- Number of operators. Only one works at a time. If it fails, another one takes over within 15 seconds.
replicas: 1

# -- Namespaces whose KvClusters the operator manages. It has permissions in these only. If empty, all namespaces.
watchNamespaces: []

crds:
  # -- Install and upgrade the CustomResourceDefinitions with this chart. `helm uninstall` does not delete them, because that would delete all clusters.
  install: true

rbac:
  create: true
  # -- Adds permissions for KvClusters to the roles view, edit and admin of Kubernetes.
  aggregate: true

serviceAccount:
  create: true
  # -- If empty, a name made from the release's name, or "default" if create is false.
  name: ""
  annotations: {}

resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 384Mi}

# -- Extra arguments for the JVM.
jvmArgs: []
# -- Extra environment variables, as in `env` of a container.
extraEnv: []

logging:
  # -- TRACE, DEBUG, INFO, WARN or ERROR.
  level: INFO

# -- If true, the pods name no user and no group, so that the platform can assign them. OpenShift needs this.
assignedUser: false

podLabels: {}
podAnnotations: {}
nodeSelector: {}
# -- Kubernetes moves the operator 30 s after it has marked the node as unreachable. The default is 5 minutes.
tolerations:
  - key: node.kubernetes.io/unreachable
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30
  - key: node.kubernetes.io/not-ready
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""

networkPolicy:
  # -- If true, only the kubelet and the pods below can connect to the operator.
  enabled: true
  # -- Who can read metrics. Same format as `from` of a NetworkPolicy. Default: everybody.
  monitoring:
  - namespaceSelector: {}
  # -- Set it if the operator is in Istio's ambient mesh. It admits Istio's probes, and opens port 15008 to those who can read metrics.
  istioAmbient: false

metrics:
  podMonitor:
    # -- Created only if the Prometheus operator is installed.
    enabled: true
    interval: 30s
    # -- Labels that your Prometheus looks for to find monitors and rules.
    labels: {}
  prometheusRule:
    # -- Created only if the Prometheus operator is installed.
    enabled: true
    labels: {}
  grafanaDashboard:
    # -- Creates a ConfigMap for the sidecar of Grafana.
    enabled: false
    labels: {grafana_dashboard: "1"}
