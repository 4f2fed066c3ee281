image:
  repository: ringhold/kv-operator
  # -- Empty: the chart's appVersion.
  tag: ""
  # -- sha256:...; goes before the tag.
  digest: ""
  pullPolicy: IfNotPresent
# -- Names of Secrets, as in [{name: registry}].
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

# -- One works, the others stand by and take over within 15 seconds. With more than one there is a PodDisruptionBudget.
replicas: 1

# -- Namespaces whose KvClusters are looked after; the operator has rights in these only. Empty: all.
watchNamespaces: []

crds:
  # -- Install and upgrade the CustomResourceDefinition with this chart. It stays when the chart is uninstalled, or all clusters would go with it.
  install: true

rbac:
  create: true
  # -- Give the rights to see and to change KvClusters to the roles view, edit and admin.
  aggregate: true

serviceAccount:
  create: true
  # -- Empty: made from the release's name; "default" without create.
  name: ""
  annotations: {}

resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 384Mi}

# -- Arguments of the JVM.
jvmArgs: []
# -- As in a container's env.
extraEnv: []

logging:
  # -- TRACE, DEBUG, INFO, WARN or ERROR.
  level: INFO

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""

networkPolicy:
  # -- Nobody reaches the operator but the kubelet and those below.
  enabled: true
  # -- Who may read metrics, as in a NetworkPolicy's from. The default is everybody in the cluster.
  monitoring:
  - namespaceSelector: {}

metrics:
  podMonitor:
    # -- Made only where the cluster knows the kind.
    enabled: true
    interval: 30s
    # -- What the Prometheus of the cluster selects monitors and rules by.
    labels: {}
  prometheusRule:
    # -- Made only where the cluster knows the kind.
    enabled: true
    labels: {}
  grafanaDashboard:
    # -- A ConfigMap for the sidecar of Grafana.
    enabled: false
    labels: {grafana_dashboard: "1"}
