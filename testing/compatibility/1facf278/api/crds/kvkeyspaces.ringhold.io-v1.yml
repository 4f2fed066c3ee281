# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvkeyspaces.ringhold.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "ringhold.io"
  names:
    kind: "KvKeyspace"
    plural: "kvkeyspaces"
    singular: "kvkeyspace"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      priority: 0
      type: "string"
      description: "Name of the KvCluster. You cannot change it later."
    - jsonPath: ".status.conditions[0].status"
      name: "Ready"
      priority: 0
      type: "string"
    - jsonPath: ".status.conditions[0].message"
      name: "Status"
      priority: 0
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "A keyspace in a KvCluster of the same namespace. The keyspace has the name of this resource."
        properties:
          spec:
            description: "The keyspace that you want. The operator undoes changes that you make to its quota and quorums with kv keyspace."
            properties:
              cluster:
                description: "Name of the KvCluster. You cannot change it later."
                maxLength: 40
                minLength: 1
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                type: "string"
              mode:
                description: "How writes are replicated. You cannot change it later.\nStrong: Linearizable. Each write needs a majority.\nAvailable: Takes writes without a majority.\nDefault: Strong"
                default: "Strong"
                enum:
                - "Available"
                - "Strong"
                type: "string"
              policy:
                description: "What becomes of concurrent writes in an Available keyspace. If not set, the policy is Siblings. You cannot change it later.\nSiblings: A key keeps the values of all concurrent writes, and a read returns them all.\nLastWriteWinsMayLoseData: Of concurrent writes to a key, the latest one stays, and the others are lost.\nCounter: Each value is a counter.\nAddWinsSet: Each value is a set, in which an addition wins over a concurrent removal."
                enum:
                - "AddWinsSet"
                - "Counter"
                - "LastWriteWinsMayLoseData"
                - "Siblings"
                type: "string"
              quorums:
                description: "N, R and W of an Available keyspace. If not set, a new keyspace gets the replicationFactor of the cluster and majorities, and an existing one keeps what it has."
                properties:
                  read:
                    description: "R, the number of replicas that must answer a read."
                    maximum: 200.0
                    minimum: 1.0
                    type: "integer"
                  replicas:
                    description: "N, the number of members that store each key."
                    maximum: 200.0
                    minimum: 1.0
                    type: "integer"
                  write:
                    description: "W, the number of replicas that must store a write."
                    maximum: 200.0
                    minimum: 1.0
                    type: "integer"
                required:
                - "read"
                - "replicas"
                - "write"
                type: "object"
                x-kubernetes-validations:
                - message: "read and write cannot be more than replicas"
                  rule: "self.read <= self.replicas && self.write <= self.replicas"
              quota:
                description: "A Strong keyspace that has reached its quota refuses puts. If not set, there is no limit."
                properties:
                  bytes:
                    description: "Limit on the size of all keys and values, for example 10Gi. It counts one copy, not compressed. 0 means no limit."
                    anyOf:
                    - type: "integer"
                    - type: "string"
                    x-kubernetes-int-or-string: true
                  keys:
                    description: "Limit on the number of keys. 0 means no limit.\nDefault: 0"
                    default: 0
                    minimum: 0.0
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - message: "quota.bytes is an amount of bytes, for example 10Gi"
                  rule: "!has(self.bytes) || string(self.bytes).matches('^[0-9]{1,15}$|^[0-9]{1,6}([.][0-9]{1,3})?([kMGT]|[KMGT]i)$')"
              whenDeleted:
                description: "What happens to the keyspace when this resource is deleted.\nRetain: The keyspace and its keys stay.\nDelete: The keyspace is dropped with all its keys, but only if this resource has created it.\nDefault: Retain"
                default: "Retain"
                enum:
                - "Delete"
                - "Retain"
                type: "string"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "you cannot change cluster; make a new KvKeyspace"
              rule: "self.cluster == oldSelf.cluster"
            - message: "mode and policy are fixed when the keyspace is created"
              rule: "self.mode == oldSelf.mode && (has(self.policy) ? self.policy : 'Siblings') == (has(oldSelf.policy) ? oldSelf.policy : 'Siblings')"
            - message: "policy and quorums need mode: Available"
              rule: "self.mode == 'Available' || !(has(self.policy) || has(self.quorums))"
            - message: "quota needs mode: Strong"
              rule: "self.mode == 'Strong' || !has(self.quota)"
          status:
            description: "Whether the cluster has the keyspace as this resource describes it."
            properties:
              conditions:
                description: "The only condition is Ready. If it is false, its message says why."
                items:
                  properties:
                    lastTransitionTime:
                      type: "string"
                    message:
                      type: "string"
                    observedGeneration:
                      type: "integer"
                    reason:
                      type: "string"
                    status:
                      type: "string"
                    type:
                      type: "string"
                  type: "object"
                  required:
                  - "type"
                type: "array"
                x-kubernetes-list-type: "map"
                x-kubernetes-list-map-keys:
                - "type"
              createdId:
                description: "CLUSTER-ID/KEYSPACE-ID of the keyspace that this resource has created, if it has created one. whenDeleted: Delete drops no other keyspace."
                type: "string"
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "the name of a keyspace has at most 63 characters, and no dot"
          rule: "size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')"
        required:
        - "spec"
    served: true
    storage: true
    subresources:
      status: {}
