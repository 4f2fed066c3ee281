# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvroles.ringhold.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "ringhold.io"
  names:
    kind: "KvRole"
    plural: "kvroles"
    singular: "kvrole"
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
        description: "A role in a KvCluster of the same namespace. The role has the name of this resource."
        properties:
          spec:
            description: "What the role permits. The operator undoes changes that you make with kv role."
            properties:
              cluster:
                description: "Name of the KvCluster. You cannot change it later."
                maxLength: 40
                minLength: 1
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                type: "string"
              grants:
                description: "The role permits all that its grants permit."
                default: []
                items:
                  properties:
                    from:
                      description: "The grant covers only the keys from this one on."
                      type: "string"
                    keyspace:
                      description: "Name of a keyspace, or * for all. If not set, the grant is for the keyspace named default."
                      type: "string"
                    permissions:
                      description: "What a grant allows.\nRead: Get and scan keys.\nWrite: Put and delete keys. Deletes and conditional writes also need Read.\nAudit: Allows nothing, but logs each read and write of the keys.\nObserve: See nodes, shards, keyspaces and their health.\nAdmin: Do everything: read and write all keys, and change the cluster, its users and its roles."
                      items:
                        enum:
                        - "Admin"
                        - "Audit"
                        - "Observe"
                        - "Read"
                        - "Write"
                        type: "string"
                      maxItems: 5
                      minItems: 1
                      type: "array"
                    prefix:
                      description: "The grant covers only the keys that begin with this text."
                      type: "string"
                    to:
                      description: "The grant covers only the keys before this one."
                      type: "string"
                  required:
                  - "permissions"
                  type: "object"
                  x-kubernetes-validations:
                  - message: "use either prefix, or from and to"
                    rule: "!has(self.prefix) || !(has(self.from) || has(self.to))"
                  - message: "Observe and Admin apply to the whole cluster, not to a keyspace or its keys"
                    rule: "!self.permissions.exists(p, p == 'Observe' || p == 'Admin') || !(has(self.keyspace) || has(self.prefix) || has(self.from) || has(self.to))"
                maxItems: 64
                type: "array"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "you cannot change cluster; make a new KvRole"
              rule: "self.cluster == oldSelf.cluster"
          status:
            description: "Whether the cluster has the user or the role as this resource describes it."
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
            type: "object"
        type: "object"
        required:
        - "spec"
    served: true
    storage: true
    subresources:
      status: {}
