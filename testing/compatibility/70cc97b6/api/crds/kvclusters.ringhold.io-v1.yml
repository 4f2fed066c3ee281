# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvclusters.ringhold.io"
spec:
  group: "ringhold.io"
  names:
    kind: "KvCluster"
    categories:
    - "all"
    plural: "kvclusters"
    shortNames:
    - "kvc"
    singular: "kvcluster"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.version"
      name: "Version"
      priority: 0
      type: "string"
    - jsonPath: ".spec.replicas"
      name: "Desired"
      priority: 0
      type: "integer"
    - jsonPath: ".status.readyReplicas"
      name: "Ready"
      priority: 0
      type: "integer"
    - jsonPath: ".status.shards.summary"
      name: "Shards"
      priority: 0
      type: "string"
    - jsonPath: ".status.operation.type"
      name: "Operation"
      priority: 0
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Available\")].status"
      name: "Available"
      priority: 0
      type: "string"
    - jsonPath: ".status.message"
      name: "Status"
      priority: 0
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              failover:
                default:
                  mode: "Auto"
                  after: "10m"
                properties:
                  after:
                    default: "10m"
                    maxLength: 16
                    pattern: "^([0-9]+(ms|s|m|h))+$"
                    type: "string"
                  mode:
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                type: "object"
              hibernated:
                default: false
                type: "boolean"
              image:
                default:
                  repository: "ringhold/kv-server"
                  pullPolicy: "IfNotPresent"
                  pullSecrets: []
                properties:
                  pullPolicy:
                    default: "IfNotPresent"
                    enum:
                    - "Always"
                    - "IfNotPresent"
                    - "Never"
                    type: "string"
                  pullSecrets:
                    default: []
                    items:
                      type: "string"
                    maxItems: 16
                    type: "array"
                  repository:
                    default: "ringhold/kv-server"
                    maxLength: 255
                    type: "string"
                type: "object"
              maintenance:
                default: []
                items:
                  maxLength: 64
                  type: "string"
                maxItems: 8
                type: "array"
              paused:
                default: false
                type: "boolean"
              pod:
                default:
                  labels: {}
                  annotations: {}
                  nodeSelector: {}
                  tolerations: []
                  env: []
                  terminationGracePeriodSeconds: 60
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  env:
                    default: []
                    items:
                      properties:
                        name:
                          type: "string"
                        value:
                          type: "string"
                        valueFrom:
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                                optional:
                                  type: "boolean"
                              type: "object"
                            fieldRef:
                              properties:
                                apiVersion:
                                  type: "string"
                                fieldPath:
                                  type: "string"
                              type: "object"
                            resourceFieldRef:
                              properties:
                                containerName:
                                  type: "string"
                                divisor:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                resource:
                                  type: "string"
                              type: "object"
                            secretKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                                optional:
                                  type: "boolean"
                              type: "object"
                          type: "object"
                      type: "object"
                    maxItems: 64
                    type: "array"
                  labels:
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  priorityClassName:
                    maxLength: 253
                    type: "string"
                  terminationGracePeriodSeconds:
                    default: 60
                    maximum: 3600.0
                    minimum: 30.0
                    type: "integer"
                  tolerations:
                    default: []
                    items:
                      properties:
                        effect:
                          type: "string"
                        key:
                          type: "string"
                        operator:
                          type: "string"
                        tolerationSeconds:
                          type: "integer"
                        value:
                          type: "string"
                      type: "object"
                    maxItems: 32
                    type: "array"
                type: "object"
                x-kubernetes-validations:
                - message: "labels under app.kubernetes.io/ and ringhold.io/ belong\
                    \ to the operator"
                  rule: "self.labels.all(k, !k.startsWith('app.kubernetes.io/') &&\
                    \ !k.startsWith('ringhold.io/'))"
                - message: "RINGHOLD_ variables are set by the operator"
                  rule: "self.env.all(e, !e.name.startsWith('RINGHOLD_'))"
              rebalance:
                default:
                  mode: "Auto"
                  movesAtOnce: 2
                  bytesPerSecond: 0
                properties:
                  bytesPerSecond:
                    default: 0
                    minimum: 0.0
                    type: "integer"
                  mode:
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                  movesAtOnce:
                    default: 2
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
              replace:
                default: []
                items:
                  maxLength: 64
                  type: "string"
                maxItems: 8
                type: "array"
              replicas:
                default: 3
                maximum: 200.0
                minimum: 1.0
                type: "integer"
              replicationFactor:
                default: 3
                maximum: 7.0
                minimum: 1.0
                type: "integer"
              resources:
                default: {}
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: "string"
                        request:
                          type: "string"
                      type: "object"
                    type: "array"
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: "integer"
                      - type: "string"
                      x-kubernetes-int-or-string: true
                    type: "object"
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: "integer"
                      - type: "string"
                      x-kubernetes-int-or-string: true
                    type: "object"
                type: "object"
              restartAt:
                maxLength: 64
                type: "string"
              rollout:
                default:
                  readyTimeout: "10m"
                  onOperatorUpgrade: "Defer"
                properties:
                  onOperatorUpgrade:
                    default: "Defer"
                    enum:
                    - "Auto"
                    - "Defer"
                    type: "string"
                  readyTimeout:
                    default: "10m"
                    maxLength: 16
                    pattern: "^([0-9]+(ms|s|m|h))+$"
                    type: "string"
                type: "object"
              shards:
                default: 12
                maximum: 1024.0
                minimum: 1.0
                type: "integer"
              storage:
                properties:
                  size:
                    anyOf:
                    - type: "integer"
                    - type: "string"
                    x-kubernetes-int-or-string: true
                  storageClassName:
                    maxLength: 253
                    type: "string"
                  whenDeleted:
                    default: "Retain"
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                required:
                - "size"
                type: "object"
              topology:
                default:
                  zones: "Preferred"
                  hosts: "Required"
                properties:
                  hosts:
                    default: "Required"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                  zones:
                    default: "Preferred"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                type: "object"
              version:
                maxLength: 128
                pattern: "^[A-Za-z0-9_][-._A-Za-z0-9]{0,127}$"
                type: "string"
            required:
            - "storage"
            - "version"
            type: "object"
            x-kubernetes-validations:
            - message: "replicationFactor is 1, 3, 5 or 7: an even one survives no\
                \ more failures"
              rule: "self.replicationFactor in [1, 3, 5, 7]"
            - message: "replicas is below replicationFactor: every shard needs that\
                \ many nodes. To stop the cluster and keep its data, set hibernated:\
                \ true"
              rule: "self.replicas >= self.replicationFactor"
            - message: "paused means that the operator does nothing, so it cannot\
                \ hibernate the cluster"
              rule: "!(self.paused && self.hibernated)"
            - message: "the number of shards is fixed when the cluster is founded"
              rule: "self.shards == oldSelf.shards"
            - message: "replicationFactor is fixed when the cluster is founded"
              rule: "self.replicationFactor == oldSelf.replicationFactor"
            - message: "storage.size can only grow"
              rule: "!(quantity(self.storage.size).isLessThan(quantity(oldSelf.storage.size)))"
            - message: "storage.storageClassName is fixed when the cluster is made"
              rule: "has(self.storage.storageClassName) == has(oldSelf.storage.storageClassName)\
                \ && (!has(self.storage.storageClassName) || self.storage.storageClassName\
                \ == oldSelf.storage.storageClassName)"
            - message: "one member is replaced at a time (unless failover.mode is\
                \ Manual)"
              rule: "self.replace.size() <= 1 || self.failover.mode == 'Manual'"
            - message: "a member in maintenance keeps its disk: take it out of maintenance\
                \ to replace it"
              rule: "!self.maintenance.exists(m, m in self.replace)"
          status:
            properties:
              clusterId:
                type: "string"
              conditions:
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
              epoch:
                type: "integer"
              labelSelector:
                type: "string"
              members:
                items:
                  properties:
                    leaders:
                      type: "integer"
                    machine:
                      type: "string"
                    name:
                      type: "string"
                    ready:
                      type: "boolean"
                    replicas:
                      type: "integer"
                    state:
                      type: "string"
                    storeId:
                      type: "string"
                    version:
                      type: "string"
                    zone:
                      type: "string"
                  type: "object"
                type: "array"
              message:
                type: "string"
              observedGeneration:
                type: "integer"
              operation:
                properties:
                  generation:
                    type: "integer"
                  message:
                    type: "string"
                  startedAt:
                    type: "string"
                  step:
                    type: "string"
                  stepAt:
                    type: "string"
                  target:
                    type: "string"
                  type:
                    type: "string"
                type: "object"
              phase:
                type: "string"
              readyReplicas:
                type: "integer"
              replacing:
                items:
                  properties:
                    name:
                      type: "string"
                    storeId:
                      type: "string"
                  type: "object"
                  required:
                  - "name"
                type: "array"
                x-kubernetes-list-type: "map"
                x-kubernetes-list-map-keys:
                - "name"
              replicas:
                type: "integer"
              shards:
                properties:
                  atRisk:
                    type: "integer"
                  summary:
                    type: "string"
                  total:
                    type: "integer"
                  unavailable:
                    type: "integer"
                  whole:
                    type: "integer"
                type: "object"
              targetVersion:
                type: "string"
              version:
                type: "string"
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "a cluster's name has 40 characters at most: its pods' names are\
            \ made of it"
          rule: "size(self.metadata.name) <= 40"
        - message: "spec.replace names members, as CLUSTER-0"
          rule: "self.spec.replace.all(p, p.startsWith(self.metadata.name + '-'))"
        - message: "spec.maintenance names members, as CLUSTER-0"
          rule: "self.spec.maintenance.all(p, p.startsWith(self.metadata.name + '-'))"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.labelSelector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
