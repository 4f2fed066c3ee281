name: orders
labels: {team: shop}
spec:
  version: "0.3.0"
  image: {pullSecrets: [registry]}
  replicas: 5
  shards: 5
  storage: {size: 100Gi, storageClassName: fast}
  tls: {additionalHosts: [kv.example.org]}
  external: {type: LoadBalancer, externalTrafficPolicy: Local}
  topology: {zones: Required, hosts: Required}
  rollout: {readyTimeoutSeconds: 900, onOperatorUpgrade: Auto}
  failover: {mode: Auto, afterSeconds: 300}
  rebalance: {mode: Auto, movesAtOnce: 1, bytesPerSecond: 33554432}
  pod:
    nodeSelector: {disk: nvme}
    tolerations: [{key: dedicated, operator: Exists}]
    env: [{name: TZ, value: UTC}]
    terminationGracePeriodSeconds: 90
networkPolicy:
  external: [{ipBlock: {cidr: 192.0.2.0/24}}]
  clients:
  - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}
    podSelector: {matchLabels: {ringhold-client: "true"}}
ingress: {host: orders.example.org}
metrics:
  grafanaDashboard: {enabled: true}
