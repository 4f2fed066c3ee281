# One node, one copy of each key: to try things out. A restart stops it, and a lost volume loses it.
apiVersion: ringhold.io/v1alpha1
kind: KvCluster
metadata:
  name: scratch
spec:
  version: "0.3.0"
  replicas: 1
  replicationFactor: 1
  shards: 1
  resources:
    requests: {cpu: 100m, memory: 768Mi}
    limits: {memory: 768Mi}
  storage:
    size: 2Gi
    whenDeleted: Delete
  tls: {} # encrypts everything and asks callers who they are; to do without, write allowUnauthenticated: true instead
  topology:
    hosts: Ignored # one pod needs no anti-affinity, for which GKE Autopilot would demand 500m of CPU
