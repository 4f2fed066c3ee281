# Five nodes on five machines in at least three zones. A storage class with volumeBindingMode WaitForFirstConsumer
# and allowVolumeExpansion lets the disks be where the pods are, and grow.
apiVersion: ringhold.io/v1alpha1
kind: KvCluster
metadata:
  name: orders
spec:
  version: "0.3.0"
  replicas: 5
  replicationFactor: 3
  shards: 2 # enough for every node to hold data from the start
  resources:
    requests: {cpu: "2", memory: 4Gi}
    limits: {memory: 4Gi}
  storage:
    size: 100Gi
    storageClassName: fast
    whenDeleted: Retain
  tls: {} # encrypts everything and asks callers who they are: docs/operate/security.md
  topology: {zones: Required, minZones: 3, hosts: Required}
  rollout: {readyTimeoutSeconds: 600, onOperatorUpgrade: Defer}
  failover: {mode: Auto, afterSeconds: 600}
  rebalance: {mode: Auto, movesAtOnce: 2, bytesPerSecond: 33554432}
  pod:
    terminationGracePeriodSeconds: 90
