apiVersion: v2
name: kv-operator
description: Creates, scales, rebalances, upgrades and repairs Ringhold clusters, each described by one KvCluster.
type: application
version: 0.3.0
appVersion: "0.3.0"
kubeVersion: ">=1.30.0-0"
keywords: [key-value, database, raft, operator]
maintainers:
- name: The Ringhold authors
annotations:
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Full Lifecycle
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/category: database
  artifacthub.io/images: |
    - {name: kv-operator, image: "ringhold/kv-operator:0.3.0"}
    - {name: kv-server, image: "ringhold/kv-server:0.3.0"}
  artifacthub.io/crds: |
    - kind: KvCluster
      version: v1alpha1
      name: kvclusters.ringhold.io
      displayName: Ringhold cluster
      description: A strongly consistent, sharded key-value store of so many replicas
    - {kind: KvBackup, version: v1alpha1, name: kvbackups.ringhold.io, displayName: Ringhold backup, description: One backup of a cluster}
    - {kind: KvBackupSchedule, version: v1alpha1, name: kvbackupschedules.ringhold.io, displayName: Ringhold backup schedule, description: Regular backups of a cluster}
    - {kind: KvKeyspace, version: v1alpha1, name: kvkeyspaces.ringhold.io, displayName: Ringhold keyspace, description: A keyspace of a cluster}
    - {kind: KvRole, version: v1alpha1, name: kvroles.ringhold.io, displayName: Ringhold role, description: A role of a cluster}
    - {kind: KvUser, version: v1alpha1, name: kvusers.ringhold.io, displayName: Ringhold user, description: A user of a cluster}
  artifacthub.io/crdsExamples: |
    - apiVersion: ringhold.io/v1alpha1
      kind: KvCluster
      metadata: {name: orders}
      spec: {version: "0.3.0", replicas: 3, storage: {size: 10Gi}}
  artifacthub.io/changes: |
    - {kind: added, description: First chart}
