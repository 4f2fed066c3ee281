apiVersion: v2
name: kv-cluster
description: One Ringhold cluster, as a KvCluster for the chart kv-operator to look after, with its network policy and monitoring.
type: application
version: 0.3.0
appVersion: "0.3.0"
kubeVersion: ">=1.30.0-0"
keywords: [key-value, database, raft]
maintainers:
- name: The Ringhold authors
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/category: database
  artifacthub.io/images: |
    - {name: kv-server, image: "ringhold/kv-server:0.3.0"}
  artifacthub.io/changes: |
    - {kind: added, description: First chart}
