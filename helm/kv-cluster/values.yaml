# -- Name of the KvCluster, at most 40 characters. Empty: the release's name.
name: ""
# -- Labels and annotations of the KvCluster. Those of the pods are in spec.pod.
labels: {}
annotations: {}

# The spec of the KvCluster. `kubectl explain kvcluster.spec` describes all fields.
# The commented lines show the other fields with their default or an example.
spec:
  # -- Tag of the image. If empty, the appVersion of the chart is used.
  version: ""
  image:
    repository: ringhold/kv-server
    pullPolicy: IfNotPresent
    # digest: "sha256:..."            pins the image as REPOSITORY:VERSION@DIGEST. Set version too, and change both together
    # pullSecrets: [registry]
  # -- Number of nodes, at least replicationFactor.
  replicas: 3
  # -- Copies of each key: 1, 3, 5 or 7.
  replicationFactor: 3
  # -- Number of shards of a new cluster. This value cannot be changed later. With more nodes than copies of each key, a rebalance splits shards
  # until every node holds data.
  shards: 1
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  storage:
    # -- Size of each node's volume. Volumes grow if the storage class allows it. For a smaller size the operator replaces one disk at a time.
    size: 10Gi
    # storageClassName: fast          if not set, the default class of Kubernetes. If you change it, the operator replaces one disk at a time
    # nodeLabels: [example.org/node]  the keys of the labels by which your storage driver ties a volume to one machine
    # -- What happens to the volumes when the KvCluster is deleted: Retain or Delete.
    whenDeleted: Retain
  # -- Encrypts everything and asks callers who they are: docs/operate/security.md. Can be added later, but not removed.
  tls: {}
  # allowUnauthenticated: true           no TLS: everybody who reaches a pod may do everything. `tls: null` means the same
  # external: {type: LoadBalancer}       gRPC from outside of Kubernetes. Put its DNS name into tls.additionalHosts
  # -- How the pods are spread over zones and over machines: Required, Preferred or Ignored. With Preferred, the scheduler may still put
  # a majority into one zone. With `zones: Required`, a new cluster needs three zones. For an existing cluster, also set `minZones: 3`.
  topology: {zones: Preferred, hosts: Required}
  # rollout: {readyTimeoutSeconds: 600, onOperatorUpgrade: Defer}
  # failover: {mode: Auto, afterSeconds: 600}
  # rebalance: {mode: Auto, movesAtOnce: 2, bytesPerSecond: 0}
  # settings: {historyMinutes: 60, historyMib: 256, diskFreeMibMin: 256, compactionMibPerSecond: 256, httpHosts: [kv.example.org]}
  # settings: {logFormat: Json, tracingEndpoint: "http://collector.monitoring:4317", tracingSampleRatio: 0.01}
  # pod: {labels: {}, annotations: {}, nodeSelector: {}, tolerations: [], priorityClassName: "", env: [], terminationGracePeriodSeconds: 60}
  # pod: {affinity: {}, volumes: [], volumeMounts: [], sidecars: []}
  # pod: {assignedUser: true}            on OpenShift: the pods name no user and no group
  # replaceDisks: ["5d0c81f2a6b94e37"]   replace these disks by new ones; the ids are in status.members[].storeId
  # recover: {planId: "9f2c41d07be6a358"}   after a lost majority; can lose writes: docs/operate/recover.md
  # maintenance: [orders-2]              takes these members out of service while you work on them
  # restartTime: "2026-11-21T10:00:00Z"  a new value restarts the members one by one
  # restoreFrom: {repository: {url: "s3://backups/orders", secretName: orders-backup}}   fills a new cluster: docs/operate/backup.md
  # paused: false                        if true, the operator only reports, and passes on new keys of tokens
  # hibernated: false                    if true, all pods stop and the volumes stay

networkPolicy:
  # -- Keep this on if the cluster has no TLS: whoever reaches the ports can then read and change all data.
  enabled: true
  # -- Who can use the cluster (ports 7400 and 7600). Same format as `from` of a NetworkPolicy. Default: the pods of the same namespace.
  clients:
  - podSelector: {}
  # -- With spec.external, who else can reach port 7400. Empty: everybody, also all pods.
  external: []
  # -- Who can read metrics (7700). Default: everybody.
  monitoring:
  - namespaceSelector: {}
  # -- The pods of the operator.
  operator:
  - namespaceSelector: {}
    podSelector:
      matchLabels: {app.kubernetes.io/name: kv-operator}
  # -- Set it if the members are in Istio's ambient mesh. It admits Istio's probes, and opens port 15008 to members, backups, `clients` and `operator`.
  # Through that port they reach all ports of a member: docs/reference/operator-rules.md#platforms
  istioAmbient: false

# The console and the HTTP API, from outside of Kubernetes. Also add the pods of your ingress controller or gateway to networkPolicy.clients.
ingress:
  # -- Creates an Ingress for this host name.
  host: ""
  className: ""
  # -- The Secret with the certificate for that name. Empty: the default certificate of the controller.
  secretName: ""
  # -- The controller must use HTTPS to reach the nodes. Each controller has its own setting for that.
  annotations: {nginx.ingress.kubernetes.io/backend-protocol: HTTPS}
httpRoute:
  # -- Creates an HTTPRoute for these gateways, and a BackendTLSPolicy. Needs Gateway API 1.4.
  # The gateway must offer TLS 1.3 to backends. For Envoy Gateway, set backendTLS.maxVersion: "1.3" in its EnvoyProxy.
  parentRefs: []
  hostnames: []

metrics:
  podMonitor:
    # -- Created only if the Prometheus operator is installed.
    enabled: true
    interval: 15s
    # -- Labels that your Prometheus looks for to find monitors and rules.
    labels: {}
  prometheusRule:
    # -- Created only if the Prometheus operator is installed.
    enabled: true
    labels: {}
  grafanaDashboard:
    # -- Creates a ConfigMap for the sidecar of Grafana. It shows all clusters, so enable it in one release only.
    enabled: false
    labels: {grafana_dashboard: "1"}

test:
  # -- How long `helm test` waits for the cluster.
  timeoutSeconds: 300
