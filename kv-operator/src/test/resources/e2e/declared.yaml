# For DeclaredE2E. Each resource comes before the one that it needs.
apiVersion: ringhold.io/v1alpha1
kind: KvUser
metadata: {name: billing}
spec: {cluster: orders, roles: [writer]}
---
apiVersion: ringhold.io/v1alpha1
kind: KvRole
metadata: {name: writer}
spec: {cluster: orders, grants: [{permissions: [Read, Write], keyspace: invoices}]}
---
apiVersion: ringhold.io/v1alpha1
kind: KvKeyspace
metadata: {name: invoices}
spec: {cluster: orders, quota: {bytes: 1Gi}}
---
apiVersion: ringhold.io/v1alpha1
kind: KvKeyspace
metadata: {name: carts}
spec: {cluster: orders, mode: Available, quorums: {replicas: 1, read: 1, write: 1}, whenDeleted: Delete}
---
apiVersion: ringhold.io/v1alpha1
kind: KvCluster
metadata: {name: orders}
spec:
  version: "TAG"
  image: {repository: "IMAGE"}
  replicas: 1
  replicationFactor: 1
  shards: 3
  storage: {size: 1Gi}
  resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 1Gi}}
  tls: {additionalHosts: ["MACHINE"]}
  external: {type: NodePort}
  settings: {historyMib: 64}
  pod:
    assignedUser: true
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]
    volumes: [{name: shared, emptyDir: {}}]
    volumeMounts: [{name: shared, mountPath: /shared}]
    sidecars:
    - name: agent
      image: "IMAGE:TAG"
      command: [sh, -c, "trap exit TERM; echo agent >/shared/name; sleep infinity & wait"]
      volumeMounts: [{name: shared, mountPath: /shared}]
