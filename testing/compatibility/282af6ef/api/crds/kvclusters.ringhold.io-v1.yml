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
      description: "Oldest version that a member runs."
    - jsonPath: ".spec.replicas"
      name: "Desired"
      priority: 0
      type: "integer"
      description: "Number of members, at least replicationFactor. Each member is a pod with its own volume. If you increase it, shards move to the new members. If you decrease it, lost members are removed first, then those with the highest numbers. Their shards move to other members before their volumes are deleted.\nDefault: 3"
    - jsonPath: ".status.readyReplicas"
      name: "Ready"
      priority: 0
      type: "integer"
      description: "Number of pods that are ready."
    - jsonPath: ".status.shards.summary"
      name: "Shards"
      priority: 0
      type: "string"
      description: "Shards with all replicas / all shards, for example 4/4. The meta group counts as one."
    - jsonPath: ".status.operation.type"
      name: "Operation"
      priority: 0
      type: "string"
      description: "For example ScaleOut, Rollout or Replace. Blocked: you have to decide something. Unknown: the operator cannot get the state of the cluster, and changes nothing."
    - jsonPath: ".status.conditions[?(@.type==\"Available\")].status"
      name: "Available"
      priority: 0
      type: "string"
    - jsonPath: ".status.message"
      name: "Status"
      priority: 0
      type: "string"
      description: "What the operator is doing, what it waits for, or what you have to do."
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "A cluster of Ringhold, a strongly consistent key-value store."
        properties:
          spec:
            description: "The cluster that you want. The operator changes the cluster step by step until it is like this. The status says what it is doing."
            properties:
              failover:
                description: "What happens when the disk of a member is lost: the member gets a new disk and copies its data from the other members."
                default:
                  mode: "Auto"
                  afterSeconds: 600
                properties:
                  afterSeconds:
                    description: "Seconds to wait before a local disk is replaced because its machine is gone. A machine is gone if its Node object is deleted or has the taint node.kubernetes.io/out-of-service. If a machine is only down, the operator waits for it. Network volumes are not replaced, because another machine can use them.\nDefault: 600"
                    default: 600
                    minimum: 1.0
                    type: "integer"
                  mode:
                    description: "Who decides to replace a lost disk. You do it with replaceDisks.\nAuto: The operator.\nManual: You.\nDefault: Auto"
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                type: "object"
              hibernated:
                description: "If true, the operator stops all pods as soon as every shard has all its replicas. The volumes stay. Set it to false to start the pods again.\nDefault: false"
                default: false
                type: "boolean"
              image:
                description: "Where the server's image comes from."
                default:
                  repository: "ringhold/kv-server"
                  pullPolicy: "IfNotPresent"
                  pullSecrets: []
                properties:
                  pullPolicy:
                    description: "When Kubernetes downloads the image.\nAlways: At each start of a pod.\nIfNotPresent: If the machine does not have it.\nNever: The image must be on the machine already.\nDefault: IfNotPresent"
                    default: "IfNotPresent"
                    enum:
                    - "Always"
                    - "IfNotPresent"
                    - "Never"
                    type: "string"
                  pullSecrets:
                    description: "Names of the Secrets for the registry, in the namespace of the cluster."
                    default: []
                    items:
                      type: "string"
                    maxItems: 16
                    type: "array"
                  repository:
                    description: "Registry and name of the image, without a tag.\nDefault: ringhold/kv-server"
                    default: "ringhold/kv-server"
                    maxLength: 255
                    type: "string"
                type: "object"
              maintenance:
                description: "Names of members that you work on, for example orders-1. They keep their data, but lead no shard and get no requests, and their liveness probe does not restart them. Until the list is empty, the operator only repairs the cluster and finishes drains."
                default: []
                items:
                  maxLength: 64
                  type: "string"
                maxItems: 8
                type: "array"
              paused:
                description: "If true, the operator changes nothing and only reports. The cluster keeps working, but its certificates are not renewed: they end after 30 to 90 days.\nDefault: false"
                default: false
                type: "boolean"
              pod:
                description: "Additional settings of the pods. A change restarts the members one by one."
                default:
                  labels: {}
                  annotations: {}
                  nodeSelector: {}
                  tolerations: []
                  env: []
                  terminationGracePeriodSeconds: 60
                properties:
                  annotations:
                    description: "Additional annotations."
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  env:
                    description: "Additional environment variables of the server, as in kubectl explain pod.spec.containers.env. You cannot set variables that begin with RINGHOLD_."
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
                    description: "Additional labels. You cannot use the prefixes app.kubernetes.io/ and ringhold.io/."
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  nodeSelector:
                    description: "Labels that a machine must have to run a member."
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  priorityClassName:
                    description: "Name of the PriorityClass of the pods. If not set, the default class of Kubernetes."
                    maxLength: 253
                    type: "string"
                  terminationGracePeriodSeconds:
                    description: "Seconds that a pod has to stop before it is killed. It passes its leaderships on and closes its data in this time.\nDefault: 60"
                    default: 60
                    maximum: 3600.0
                    minimum: 30.0
                    type: "integer"
                  tolerations:
                    description: "Taints of machines that the pods tolerate, as in kubectl explain pod.spec.tolerations."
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
                - message: "labels under app.kubernetes.io/ and ringhold.io/ belong to the operator"
                  rule: "self.labels.all(k, !k.startsWith('app.kubernetes.io/') && !k.startsWith('ringhold.io/'))"
                - message: "RINGHOLD_ variables are set by the operator"
                  rule: "self.env.all(e, !e.name.startsWith('RINGHOLD_'))"
              rebalance:
                description: "How shards move from member to member."
                default:
                  mode: "Auto"
                  movesAtOnce: 2
                  bytesPerSecond: 0
                properties:
                  bytesPerSecond:
                    description: "Bytes per second that each member can send while shards move. 0 means no limit.\nDefault: 0"
                    default: 0
                    minimum: 0.0
                    type: "integer"
                  mode:
                    description: "Who decides to move shards so that all members have equal load, for example after new members have joined. You do it with kv rebalance.\nAuto: The operator.\nManual: You.\nDefault: Auto"
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                  movesAtOnce:
                    description: "Number of shards that can move at the same time in the whole cluster.\nDefault: 2"
                    default: 2
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
              replaceDisks:
                description: "Ids of disks to replace, from status.members[].storeId. The operator deletes their volumes one after the other, only when no shard loses its majority. Each member gets a new volume and copies its data from the other members. You can leave ids of replaced disks in the list."
                default: []
                items:
                  maxLength: 64
                  type: "string"
                maxItems: 64
                type: "array"
              replicas:
                description: "Number of members, at least replicationFactor. Each member is a pod with its own volume. If you increase it, shards move to the new members. If you decrease it, lost members are removed first, then those with the highest numbers. Their shards move to other members before their volumes are deleted.\nDefault: 3"
                default: 3
                maximum: 200.0
                minimum: 1.0
                type: "integer"
              replicationFactor:
                description: "Number of members that store each key: 1, 3, 5 or 7. With 3 the cluster works while one member is lost, with 5 while two are lost. You cannot change it later.\nDefault: 3"
                default: 3
                maximum: 7.0
                minimum: 1.0
                type: "integer"
              resources:
                description: "CPU and memory of each member, as in kubectl explain pod.spec.containers.resources. Set a memory limit: the server uses half of it as its heap. A change restarts the members one by one."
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
              restartTime:
                description: "Set it to the current time to restart all members one by one. Every change of this field restarts them at once, even if you set a time in the future."
                maxLength: 64
                type: "string"
                format: "date-time"
              restoreFrom:
                description: "Fills a new cluster from a backup. The cluster is not Ready until that is done."
                properties:
                  backup:
                    description: "The id of a backup, from kv backup list."
                    maxLength: 64
                    type: "string"
                  repository:
                    description: "Where the backups of one cluster are stored."
                    properties:
                      secretName:
                        description: "A Secret with RINGHOLD_BACKUP_KEY, which encrypts the backups. It can also have AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL. Keep a copy of the key outside of Kubernetes."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      serviceAccountName:
                        description: "The pods run as this service account. Set it if your cloud gives them access to the bucket by their identity."
                        maxLength: 253
                        type: "string"
                      url:
                        description: "For example s3://backups/orders."
                        maxLength: 1024
                        pattern: "^s3://[^/]+.*$"
                        type: "string"
                    required:
                    - "secretName"
                    - "url"
                    type: "object"
                  time:
                    description: "For example 2026-12-17T07:00:00Z."
                    maxLength: 64
                    type: "string"
                    format: "date-time"
                required:
                - "repository"
                type: "object"
              rollout:
                description: "How members are restarted after a change: one by one, each only while every shard has all its replicas."
                default:
                  readyTimeoutSeconds: 600
                  onOperatorUpgrade: "Defer"
                properties:
                  onOperatorUpgrade:
                    description: "What happens if a new version of the operator creates the pods differently.\nDefer: The pods stay as they are until something else restarts them, for example restartTime. Until then the condition UpdatePending is true.\nAuto: The members are restarted one by one.\nDefault: Defer"
                    default: "Defer"
                    enum:
                    - "Auto"
                    - "Defer"
                    type: "string"
                  readyTimeoutSeconds:
                    description: "Seconds after which a restart counts as stuck: the condition Progressing then has the reason RolloutStuck. The next member is restarted only when every shard has all its replicas again.\nDefault: 600"
                    default: 600
                    minimum: 1.0
                    type: "integer"
                type: "object"
              shards:
                description: "Number of shards of a new cluster. Shards are the parts that the keys are divided into. Each has one leader, which takes its writes. With more members than copies of each key, a rebalance splits shards until there is one for each member. More shards make writes slower. You cannot change this field later.\nDefault: 1"
                default: 1
                maximum: 1024.0
                minimum: 1.0
                type: "integer"
              storage:
                description: "The volume of each member."
                properties:
                  size:
                    description: "Size of each volume, for example 10Gi. You can increase it if the storage class allows it; the members keep working meanwhile. You can decrease it only to the size of the smallest volume, status.volumeSize."
                    anyOf:
                    - type: "integer"
                    - type: "string"
                    x-kubernetes-int-or-string: true
                  storageClassName:
                    description: "Storage class of the volumes. If not set, the default class of Kubernetes. You cannot change it later."
                    maxLength: 253
                    type: "string"
                  whenDeleted:
                    description: "What happens to the volumes when the KvCluster is deleted.\nRetain: The volumes stay. A new KvCluster with the same name uses them.\nDelete: The volumes and all data are deleted.\nDefault: Retain"
                    default: "Retain"
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                required:
                - "size"
                type: "object"
                x-kubernetes-validations:
                - message: "storage.size is an amount of bytes, for example 10Gi"
                  rule: "isQuantity(string(self.size)) && quantity(string(self.size)).isGreaterThan(quantity('0'))"
              tls:
                description: "Encrypts everything that the members send and receive, and asks callers who they are. tls: {} is enough: the operator then makes and renews the certificates. If not set, whoever reaches a member can read and change everything. To add it to a running cluster, see allowPlaintext. You cannot remove it."
                properties:
                  allowPlaintext:
                    description: "If true, members also accept connections without TLS, and these can read and change everything. Use it to add TLS to a running cluster, and set it to false when all applications use TLS. A change restarts the members one by one.\nDefault: false"
                    default: false
                    type: "boolean"
                  rotateTime:
                    description: "Set it to the current time to replace the certificate authority and all certificates. The operator adds a new authority, replaces the certificates 5 minutes later, and removes the old authority after 5 more. No member restarts."
                    maxLength: 64
                    type: "string"
                    format: "date-time"
                  secretName:
                    description: "Name of a Secret with ca.crt, tls.crt and tls.key, for example from cert-manager. The certificate needs the URI ringhold://NAMESPACE.NAME/node and the host names of the cluster's services. If not set, the operator makes the certificates."
                    maxLength: 253
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "rotateTime is for the operator's certificates; replace your own in their Secret"
                  rule: "!(has(self.secretName) && has(self.rotateTime))"
              topology:
                description: "How the members are spread over zones and machines. A change restarts them one by one."
                default:
                  zones: "Preferred"
                  hosts: "Required"
                properties:
                  hosts:
                    description: "Whether each member runs on its own machine.\nRequired: Always. A pod waits until there is a suitable machine.\nPreferred: If possible.\nIgnored: No. Pods can run anywhere.\nDefault: Required"
                    default: "Required"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                  zones:
                    description: "Whether the members are spread evenly over the zones. The label topology.kubernetes.io/zone of a machine names its zone.\nRequired: Always. A pod waits until there is a suitable machine.\nPreferred: If possible.\nIgnored: No. Pods can run anywhere.\nDefault: Preferred"
                    default: "Preferred"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                type: "object"
              version:
                description: "Tag of the server's image, for example 0.1.0. If you change it, the members are restarted one by one, each only while every shard has all its replicas. A version that is too old for the data does not start."
                maxLength: 128
                pattern: "^[A-Za-z0-9_][-._A-Za-z0-9]{0,127}$"
                type: "string"
            required:
            - "storage"
            - "version"
            type: "object"
            x-kubernetes-validations:
            - message: "replicationFactor is 1, 3, 5 or 7: an even one survives no more failures"
              rule: "self.replicationFactor in [1, 3, 5, 7]"
            - message: "replicas is below replicationFactor: every shard needs that many nodes. To stop the cluster and keep its data, set hibernated: true"
              rule: "self.replicas >= self.replicationFactor"
            - message: "paused means that the operator does nothing, so it cannot hibernate the cluster"
              rule: "!(self.paused && self.hibernated)"
            - message: "shards only says how many shards a new cluster gets; it cannot be changed later"
              rule: "self.shards == oldSelf.shards"
            - message: "replicationFactor is fixed when the cluster is founded"
              rule: "self.replicationFactor == oldSelf.replicationFactor"
            - message: "storage.storageClassName is fixed when the cluster is made"
              rule: "has(self.storage.storageClassName) == has(oldSelf.storage.storageClassName) && (!has(self.storage.storageClassName) || self.storage.storageClassName == oldSelf.storage.storageClassName)"
            - message: "you cannot remove tls or change its secretName; you can change what is in the Secret"
              rule: "!has(oldSelf.tls) || (has(self.tls) && has(self.tls.secretName) == has(oldSelf.tls.secretName) && (!has(self.tls.secretName) || self.tls.secretName == oldSelf.tls.secretName))"
            - message: "tls would lock out the applications that use this cluster now. Add it with allowPlaintext: true, and set that to false when they all use TLS"
              rule: "has(oldSelf.tls) || !has(self.tls) || self.tls.allowPlaintext"
            - message: "restoreFrom is only for a new cluster; for a running one use kv backup restore"
              rule: "has(oldSelf.restoreFrom) || !has(self.restoreFrom)"
          status:
            description: "The state of the cluster when the operator last checked it, and what the operator is doing."
            properties:
              clusterId:
                description: "Id of the cluster, set when it was created. If the pods belong to a cluster with another id, the operator changes nothing."
                type: "string"
              conditions:
                description: "Conditions that tools can wait for. Available: every shard takes writes. Ready: the cluster is as the spec says. Progressing: the operator is changing something. Degraded: something is wrong. Paused: spec.paused is true. ScaleInBlocked: a member cannot be removed now. UpdatePending: the pods use older settings until their next restart."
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
              draining:
                description: "Ids of the disks that the operator drains. Disks that a person drains are not listed, and the operator does not change them."
                items:
                  type: "string"
                type: "array"
              epoch:
                description: "Version of the cluster's configuration. Every change of members or shards raises it. Pass it to kv with --epoch to make sure that nothing has changed since you looked."
                type: "integer"
              founders:
                description: "Number of members that created the cluster."
                type: "integer"
              labelSelector:
                description: "Label selector of the pods, for autoscalers."
                type: "string"
              lostMembers:
                description: "Members whose volume is on a machine that is gone. They get new disks after spec.failover.afterSeconds."
                items:
                  properties:
                    lostTime:
                      description: "When the operator noticed that the machine is gone."
                      type: "string"
                      format: "date-time"
                    name:
                      description: "Name of the member, for example orders-1."
                      type: "string"
                    nodeName:
                      description: "The machine that is gone."
                      type: "string"
                  type: "object"
                type: "array"
              members:
                description: "The members, and new disks that wait to join."
                items:
                  properties:
                    leaders:
                      description: "Number of shards that it leads."
                      type: "integer"
                    name:
                      description: "Name of the member and of its pod, for example orders-1."
                      type: "string"
                    nodeName:
                      description: "Machine that its pod runs on."
                      type: "string"
                    ready:
                      description: "Whether it accepts requests."
                      type: "boolean"
                    replicas:
                      description: "Number of shards that it stores."
                      type: "integer"
                    state:
                      description: "Active: it works. Draining: its shards are moving to other members. Maintenance: a person works on it. Waiting: a new disk that is not a member yet. Silent: it does not answer."
                      type: "string"
                    storeId:
                      description: "Id of its disk, for spec.replaceDisks. A new disk has a new id."
                      type: "string"
                    version:
                      description: "Version that it runs."
                      type: "string"
                    zone:
                      description: "Zone of its machine."
                      type: "string"
                  type: "object"
                type: "array"
              message:
                description: "What the operator is doing, what it waits for, or what you have to do."
                type: "string"
              observedGeneration:
                description: "The metadata.generation that this status is about. If it is lower than that of the KvCluster, the operator has not read the newest spec yet."
                type: "integer"
              operation:
                description: "What the operator is doing. It does one thing at a time."
                properties:
                  generation:
                    description: "The metadata.generation of the spec that it carries out."
                    type: "integer"
                  message:
                    description: "What the operator does or waits for."
                    type: "string"
                  startTime:
                    description: "When it started."
                    type: "string"
                    format: "date-time"
                  step:
                    description: "The current step."
                    type: "string"
                  stepTime:
                    description: "When the current step started."
                    type: "string"
                    format: "date-time"
                  target:
                    description: "The member or volume that it changes. Can be empty."
                    type: "string"
                  type:
                    description: "For example ScaleOut, Rollout or Replace. Blocked: you have to decide something. Unknown: the operator cannot get the state of the cluster, and changes nothing."
                    type: "string"
                type: "object"
              readyReplicas:
                description: "Number of pods that are ready."
                type: "integer"
              replicas:
                description: "Number of pods that should exist now. It reaches spec.replicas step by step."
                type: "integer"
              restoreTime:
                description: "When the restore of spec.restoreFrom was finished."
                type: "string"
              shards:
                description: "How many shards have all their replicas. The meta group, which stores the configuration of the cluster, counts as one shard."
                properties:
                  atRisk:
                    description: "Shards that work, but have too few replicas. One more failure can stop them."
                    type: "integer"
                  summary:
                    description: "Shards with all replicas / all shards, for example 4/4. The meta group counts as one."
                    type: "string"
                  total:
                    description: "Number of all shards."
                    type: "integer"
                  unavailable:
                    description: "Shards without a majority of their replicas. Their keys cannot be read or written until members come back."
                    type: "integer"
                  whole:
                    description: "Shards that have all their replicas."
                    type: "integer"
                type: "object"
              targetVersion:
                description: "Version that the members should run."
                type: "string"
              version:
                description: "Oldest version that a member runs."
                type: "string"
              volumeSize:
                description: "Size of the smallest volume. spec.storage.size cannot be less."
                anyOf:
                - type: "integer"
                - type: "string"
                x-kubernetes-int-or-string: true
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "a cluster's name has 40 characters at most: its pods' names are made of it"
          rule: "size(self.metadata.name) <= 40"
        - message: "spec.maintenance names members, as CLUSTER-0"
          rule: "self.spec.maintenance.all(p, p.startsWith(self.metadata.name + '-'))"
        - message: "storage.size can grow, and go back to status.volumeSize, but not below it: volumes never shrink"
          rule: "!quantity(string(self.spec.storage.size)).isLessThan(quantity(string(oldSelf.spec.storage.size))) || (has(self.status) && has(self.status.volumeSize) && !quantity(string(self.spec.storage.size)).isLessThan(quantity(string(self.status.volumeSize))))"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.labelSelector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
