# -- Name of the KvCluster, at most 40 characters. Empty: the release's name.
name: ""
# -- Of the KvCluster itself; for the pods see spec.pod.
labels: {}
annotations: {}

# The KvCluster's spec, word for word; what is not here has the default that `kubectl explain kvcluster.spec` shows.
# The lines that begin with # are the other fields, with their defaults or an example.
spec:
  # -- Tag of the image. Empty: the chart's appVersion.
  version: ""
  image:
    repository: ringhold/kv-server
    pullPolicy: IfNotPresent
    # pullSecrets: [registry]
  # -- Nodes. May be more than replicationFactor, never less.
  replicas: 3
  # -- Copies of each key: 1, 3, 5 or 7. Never changes.
  replicationFactor: 3
  # -- Parts that the keys are spread over. Never changes.
  shards: 12
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  storage:
    # -- Of each node's volume. Can grow where the storage class allows it.
    size: 10Gi
    # storageClassName: fast          never changes; without it the cluster's default class
    # -- Retain or Delete: what becomes of the volumes when the KvCluster is deleted.
    whenDeleted: Retain
  # -- Required, Preferred or Ignored: replicas of a shard in different zones, pods on different machines.
  topology: {zones: Preferred, hosts: Required}
  # rollout: {readyTimeout: 10m, onOperatorUpgrade: Defer}
  # failover: {mode: Auto, after: 10m}
  # rebalance: {mode: Auto, movesAtOnce: 2, bytesPerSecond: 0}
  # pod: {labels: {}, annotations: {}, nodeSelector: {}, tolerations: [], priorityClassName: "", env: [], terminationGracePeriodSeconds: 60}
  # replace: [orders-2]               throw this member's disk away and rebuild it elsewhere
  # maintenance: [orders-2]           a person works on it: it leads nothing and is not ready
  # restartAt: "2026-11-21T10:00:00Z" rolling restart
  # paused: false
  # hibernated: false

networkPolicy:
  # -- Ringhold has no passwords yet: whoever reaches its ports can read and change everything.
  enabled: true
  # -- Who may use gRPC (7400) and HTTP (7600), as in a NetworkPolicy's from. The default is the cluster's own namespace.
  clients:
  - podSelector: {}
  # -- Who may read metrics (7700). The default is everybody.
  monitoring:
  - namespaceSelector: {}
  # -- Where the operator runs.
  operator:
  - namespaceSelector: {}
    podSelector:
      matchLabels: {app.kubernetes.io/name: kv-operator}

metrics:
  podMonitor:
    # -- Made only where Kubernetes knows the kind.
    enabled: true
    interval: 15s
    # -- What the Prometheus of the cluster selects monitors and rules by.
    labels: {}
  prometheusRule:
    # -- Made only where Kubernetes knows the kind.
    enabled: true
    labels: {}
  grafanaDashboard:
    # -- A ConfigMap for the sidecar of Grafana. One shows all clusters: enable it in one release.
    enabled: false
    labels: {grafana_dashboard: "1"}

test:
  # -- How long `helm test` waits for the cluster.
  timeoutSeconds: 300
