# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvclusters.ringhold.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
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
      description: "The fields whole and total as WHOLE/TOTAL, for example 4/4. The meta group counts as one."
    - jsonPath: ".status.operation.type"
      name: "Operation"
      priority: 0
      type: "string"
      description: "The kind of operation, for example ScaleOut, Rollout or Replace. Blocked: you have to decide something. Unknown: the operator cannot get the state of the cluster, and changes nothing."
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
              allowUnauthenticated:
                description: "If true, a new cluster gets no TLS, and whoever reaches a member can read and change everything. A cluster that already runs without TLS stays so, even if this is not set."
                type: "boolean"
              external:
                description: "Opens the gRPC port to clients outside of Kubernetes, through the Service NAME-external. It needs tls. Put the address that these clients use into tls.additionalHosts. No member restarts."
                properties:
                  annotations:
                    description: "Annotations of the Service, for example to ask your cloud for an internal load balancer."
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  externalTrafficPolicy:
                    description: "Which machines take connections.\nCluster: Every machine takes connections. Members and network policies see its address as the source.\nLocal: Only machines with a ready member take connections. The client's address stays the source.\nDefault: Cluster"
                    default: "Cluster"
                    enum:
                    - "Cluster"
                    - "Local"
                    type: "string"
                  loadBalancerClass:
                    description: "Implementation of the load balancer. If not set, that of your cloud is used."
                    maxLength: 253
                    type: "string"
                  loadBalancerSourceRanges:
                    description: "Networks that may connect, for example 192.0.2.0/24. If empty, all may."
                    default: []
                    items:
                      type: "string"
                    maxItems: 64
                    type: "array"
                  nodePort:
                    description: "Port that the Service opens on every Kubernetes node. If not set, Kubernetes chooses one."
                    maximum: 65535.0
                    minimum: 1.0
                    type: "integer"
                  type:
                    description: "Type of the Service.\nLoadBalancer: Clients connect to port 7400 of a load balancer.\nNodePort: A port of the machines."
                    enum:
                    - "LoadBalancer"
                    - "NodePort"
                    type: "string"
                required:
                - "type"
                type: "object"
                x-kubernetes-validations:
                - message: "loadBalancerClass and loadBalancerSourceRanges need type: LoadBalancer"
                  rule: "self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && size(self.loadBalancerSourceRanges) == 0)"
              failover:
                description: "What happens when the disk of a member is lost: the member gets a new disk and copies its data from the other members."
                default:
                  mode: "Auto"
                  afterSeconds: 600
                properties:
                  after:
                    description: "Deprecated: use afterSeconds. A duration such as 1h30m. It is used instead of afterSeconds while that has its default value."
                    maxLength: 16
                    pattern: "^([0-9]+(ms|s|m|h))+$"
                    type: "string"
                  afterSeconds:
                    description: "Seconds to wait before a local disk is replaced because its machine is gone. A machine is gone if its Node object is deleted or has the taint node.kubernetes.io/out-of-service. If a machine is only down, the operator waits for it. Network volumes are not replaced, because another machine can use them.\nDefault: 600"
                    default: 600
                    minimum: 1.0
                    type: "integer"
                  mode:
                    description: "Auto: the operator replaces a lost disk. Manual: only when you name it in replaceDisks.\nAuto: The operator replaces lost disks or rebalances shards by itself.\nManual: The operator does so only when you ask for it.\nDefault: Auto"
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                type: "object"
              hibernated:
                description: "If true, the operator stops all pods as soon as all replicas are running and up to date and no shard moves. The volumes stay. Set it to false to start the pods again.\nDefault: false"
                default: false
                type: "boolean"
              image:
                description: "Where the server's image comes from."
                default:
                  repository: "ringhold/kv-server"
                  pullPolicy: "IfNotPresent"
                  pullSecrets: []
                properties:
                  digest:
                    description: "Digest of the image, as sha256: and 64 hexadecimal digits. Members and backups then run exactly this image, wherever the tag points. Change it together with version."
                    maxLength: 71
                    pattern: "^sha256:[0-9a-f]{64}$"
                    type: "string"
                  pullPolicy:
                    description: "When Kubernetes downloads the image.\nAlways: Kubernetes pulls the image at each start of a pod.\nIfNotPresent: Kubernetes pulls the image only if the machine does not have it.\nNever: The image must be on the machine already.\nDefault: IfNotPresent"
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
                description: "If true, the operator only reports status, renews the keys that verify service account tokens, and allows evictions that it had blocked. The cluster keeps working, but its certificates are not renewed: they expire after 30 to 90 days.\nDefault: false"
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
                  affinity:
                    description: "Rules for the scheduler, as in kubectl explain pod.spec.affinity. The rule of topology.hosts is added to them."
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                weight:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                type: "array"
                            type: "object"
                        type: "object"
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                weight:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                weight:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                    type: "object"
                  annotations:
                    description: "Additional annotations."
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  assignedUser:
                    description: "If true, the pods of members and backups name no user and no group, so that the platform can assign them. OpenShift needs this. If false, they run as user and group 10001.\nDefault: false"
                    default: false
                    type: "boolean"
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
                    description: "Name of the PriorityClass of the pods. If not set, Kubernetes uses its default class."
                    maxLength: 253
                    type: "string"
                  sidecars:
                    description: "Additional containers, as in kubectl explain pod.spec.containers. One without a securityContext gets that of the server. A member is ready only while its sidecars are."
                    items:
                      properties:
                        args:
                          items:
                            type: "string"
                          type: "array"
                        command:
                          items:
                            type: "string"
                          type: "array"
                        env:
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
                                        minLength: 1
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
                          type: "array"
                        envFrom:
                          items:
                            properties:
                              configMapRef:
                                properties:
                                  name:
                                    type: "string"
                                  optional:
                                    type: "boolean"
                                type: "object"
                              prefix:
                                type: "string"
                              secretRef:
                                properties:
                                  name:
                                    type: "string"
                                  optional:
                                    type: "boolean"
                                type: "object"
                            type: "object"
                          type: "array"
                        image:
                          type: "string"
                        imagePullPolicy:
                          type: "string"
                        lifecycle:
                          properties:
                            postStart:
                              properties:
                                exec:
                                  properties:
                                    command:
                                      items:
                                        type: "string"
                                      type: "array"
                                  type: "object"
                                httpGet:
                                  properties:
                                    host:
                                      type: "string"
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: "string"
                                          value:
                                            type: "string"
                                        type: "object"
                                      type: "array"
                                    path:
                                      type: "string"
                                    port:
                                      anyOf:
                                      - type: "integer"
                                      - type: "string"
                                      x-kubernetes-int-or-string: true
                                      minLength: 1
                                    scheme:
                                      type: "string"
                                  type: "object"
                                sleep:
                                  properties:
                                    seconds:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                  type: "object"
                                tcpSocket:
                                  properties:
                                    host:
                                      type: "string"
                                    port:
                                      anyOf:
                                      - type: "integer"
                                      - type: "string"
                                      x-kubernetes-int-or-string: true
                                      minLength: 1
                                  type: "object"
                              type: "object"
                            preStop:
                              properties:
                                exec:
                                  properties:
                                    command:
                                      items:
                                        type: "string"
                                      type: "array"
                                  type: "object"
                                httpGet:
                                  properties:
                                    host:
                                      type: "string"
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: "string"
                                          value:
                                            type: "string"
                                        type: "object"
                                      type: "array"
                                    path:
                                      type: "string"
                                    port:
                                      anyOf:
                                      - type: "integer"
                                      - type: "string"
                                      x-kubernetes-int-or-string: true
                                      minLength: 1
                                    scheme:
                                      type: "string"
                                  type: "object"
                                sleep:
                                  properties:
                                    seconds:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                  type: "object"
                                tcpSocket:
                                  properties:
                                    host:
                                      type: "string"
                                    port:
                                      anyOf:
                                      - type: "integer"
                                      - type: "string"
                                      x-kubernetes-int-or-string: true
                                      minLength: 1
                                  type: "object"
                              type: "object"
                            stopSignal:
                              type: "string"
                          type: "object"
                        livenessProbe:
                          properties:
                            exec:
                              properties:
                                command:
                                  items:
                                    type: "string"
                                  type: "array"
                              type: "object"
                            failureThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            grpc:
                              properties:
                                port:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                                service:
                                  type: "string"
                              type: "object"
                            httpGet:
                              properties:
                                host:
                                  type: "string"
                                httpHeaders:
                                  items:
                                    properties:
                                      name:
                                        type: "string"
                                      value:
                                        type: "string"
                                    type: "object"
                                  type: "array"
                                path:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                                scheme:
                                  type: "string"
                              type: "object"
                            initialDelaySeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            periodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            successThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            tcpSocket:
                              properties:
                                host:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                              type: "object"
                            terminationGracePeriodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            timeoutSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                          type: "object"
                        name:
                          type: "string"
                          maxLength: 63
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        ports:
                          items:
                            properties:
                              containerPort:
                                type: "integer"
                                minimum: 0
                                maximum: 2147483647
                              hostIP:
                                type: "string"
                              hostPort:
                                type: "integer"
                                minimum: 0
                                maximum: 2147483647
                              name:
                                type: "string"
                              protocol:
                                type: "string"
                            type: "object"
                          type: "array"
                        readinessProbe:
                          properties:
                            exec:
                              properties:
                                command:
                                  items:
                                    type: "string"
                                  type: "array"
                              type: "object"
                            failureThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            grpc:
                              properties:
                                port:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                                service:
                                  type: "string"
                              type: "object"
                            httpGet:
                              properties:
                                host:
                                  type: "string"
                                httpHeaders:
                                  items:
                                    properties:
                                      name:
                                        type: "string"
                                      value:
                                        type: "string"
                                    type: "object"
                                  type: "array"
                                path:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                                scheme:
                                  type: "string"
                              type: "object"
                            initialDelaySeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            periodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            successThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            tcpSocket:
                              properties:
                                host:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                              type: "object"
                            terminationGracePeriodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            timeoutSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                          type: "object"
                        resizePolicy:
                          items:
                            properties:
                              resourceName:
                                type: "string"
                              restartPolicy:
                                type: "string"
                            type: "object"
                          type: "array"
                        resources:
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
                                minLength: 1
                              type: "object"
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: "integer"
                                - type: "string"
                                x-kubernetes-int-or-string: true
                                minLength: 1
                              type: "object"
                          type: "object"
                        restartPolicy:
                          type: "string"
                        securityContext:
                          properties:
                            allowPrivilegeEscalation:
                              type: "boolean"
                            appArmorProfile:
                              properties:
                                localhostProfile:
                                  type: "string"
                                type:
                                  type: "string"
                              type: "object"
                            capabilities:
                              properties:
                                add:
                                  items:
                                    type: "string"
                                  type: "array"
                                drop:
                                  items:
                                    type: "string"
                                  type: "array"
                              type: "object"
                            privileged:
                              type: "boolean"
                            procMount:
                              type: "string"
                            readOnlyRootFilesystem:
                              type: "boolean"
                            runAsGroup:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            runAsNonRoot:
                              type: "boolean"
                            runAsUser:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            seLinuxOptions:
                              properties:
                                level:
                                  type: "string"
                                role:
                                  type: "string"
                                type:
                                  type: "string"
                                user:
                                  type: "string"
                              type: "object"
                            seccompProfile:
                              properties:
                                localhostProfile:
                                  type: "string"
                                type:
                                  type: "string"
                              type: "object"
                            windowsOptions:
                              properties:
                                gmsaCredentialSpec:
                                  type: "string"
                                gmsaCredentialSpecName:
                                  type: "string"
                                hostProcess:
                                  type: "boolean"
                                runAsUserName:
                                  type: "string"
                              type: "object"
                          type: "object"
                        startupProbe:
                          properties:
                            exec:
                              properties:
                                command:
                                  items:
                                    type: "string"
                                  type: "array"
                              type: "object"
                            failureThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            grpc:
                              properties:
                                port:
                                  type: "integer"
                                  minimum: 0
                                  maximum: 2147483647
                                service:
                                  type: "string"
                              type: "object"
                            httpGet:
                              properties:
                                host:
                                  type: "string"
                                httpHeaders:
                                  items:
                                    properties:
                                      name:
                                        type: "string"
                                      value:
                                        type: "string"
                                    type: "object"
                                  type: "array"
                                path:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                                scheme:
                                  type: "string"
                              type: "object"
                            initialDelaySeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            periodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            successThreshold:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            tcpSocket:
                              properties:
                                host:
                                  type: "string"
                                port:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  minLength: 1
                              type: "object"
                            terminationGracePeriodSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            timeoutSeconds:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                          type: "object"
                        stdin:
                          type: "boolean"
                        stdinOnce:
                          type: "boolean"
                        terminationMessagePath:
                          type: "string"
                        terminationMessagePolicy:
                          type: "string"
                        tty:
                          type: "boolean"
                        volumeDevices:
                          items:
                            properties:
                              devicePath:
                                type: "string"
                              name:
                                type: "string"
                            type: "object"
                          type: "array"
                        volumeMounts:
                          items:
                            properties:
                              mountPath:
                                type: "string"
                                maxLength: 1024
                              mountPropagation:
                                type: "string"
                              name:
                                type: "string"
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              readOnly:
                                type: "boolean"
                              recursiveReadOnly:
                                type: "string"
                              subPath:
                                type: "string"
                              subPathExpr:
                                type: "string"
                            type: "object"
                            required:
                            - "mountPath"
                            - "name"
                          type: "array"
                          x-kubernetes-list-type: "map"
                          x-kubernetes-list-map-keys:
                          - "mountPath"
                          maxItems: 16
                        workingDir:
                          type: "string"
                      type: "object"
                      required:
                      - "name"
                    maxItems: 8
                    type: "array"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-list-map-keys:
                    - "name"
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
                  volumeMounts:
                    description: "The server's mounts of pod.volumes, as in kubectl explain pod.spec.containers.volumeMounts."
                    items:
                      properties:
                        mountPath:
                          type: "string"
                          maxLength: 1024
                        mountPropagation:
                          type: "string"
                        name:
                          type: "string"
                          maxLength: 63
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        readOnly:
                          type: "boolean"
                        recursiveReadOnly:
                          type: "string"
                        subPath:
                          type: "string"
                        subPathExpr:
                          type: "string"
                      type: "object"
                      required:
                      - "mountPath"
                      - "name"
                    maxItems: 16
                    type: "array"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-list-map-keys:
                    - "mountPath"
                  volumes:
                    description: "Additional volumes, as in kubectl explain pod.spec.volumes."
                    items:
                      properties:
                        awsElasticBlockStore:
                          properties:
                            fsType:
                              type: "string"
                            partition:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            readOnly:
                              type: "boolean"
                            volumeID:
                              type: "string"
                          type: "object"
                        azureDisk:
                          properties:
                            cachingMode:
                              type: "string"
                            diskName:
                              type: "string"
                            diskURI:
                              type: "string"
                            fsType:
                              type: "string"
                            kind:
                              type: "string"
                            readOnly:
                              type: "boolean"
                          type: "object"
                        azureFile:
                          properties:
                            readOnly:
                              type: "boolean"
                            secretName:
                              type: "string"
                            shareName:
                              type: "string"
                          type: "object"
                        cephfs:
                          properties:
                            monitors:
                              items:
                                type: "string"
                              type: "array"
                            path:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            secretFile:
                              type: "string"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            user:
                              type: "string"
                          type: "object"
                        cinder:
                          properties:
                            fsType:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            volumeID:
                              type: "string"
                          type: "object"
                        configMap:
                          properties:
                            defaultMode:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            items:
                              items:
                                properties:
                                  key:
                                    type: "string"
                                  mode:
                                    type: "integer"
                                    minimum: 0
                                    maximum: 2147483647
                                  path:
                                    type: "string"
                                type: "object"
                              type: "array"
                            name:
                              type: "string"
                            optional:
                              type: "boolean"
                          type: "object"
                        csi:
                          properties:
                            driver:
                              type: "string"
                            fsType:
                              type: "string"
                            nodePublishSecretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            readOnly:
                              type: "boolean"
                            volumeAttributes:
                              additionalProperties:
                                type: "string"
                              type: "object"
                          type: "object"
                        downwardAPI:
                          properties:
                            defaultMode:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            items:
                              items:
                                properties:
                                  fieldRef:
                                    properties:
                                      apiVersion:
                                        type: "string"
                                      fieldPath:
                                        type: "string"
                                    type: "object"
                                  mode:
                                    type: "integer"
                                    minimum: 0
                                    maximum: 2147483647
                                  path:
                                    type: "string"
                                  resourceFieldRef:
                                    properties:
                                      containerName:
                                        type: "string"
                                      divisor:
                                        anyOf:
                                        - type: "integer"
                                        - type: "string"
                                        x-kubernetes-int-or-string: true
                                        minLength: 1
                                      resource:
                                        type: "string"
                                    type: "object"
                                type: "object"
                              type: "array"
                          type: "object"
                        emptyDir:
                          properties:
                            medium:
                              type: "string"
                            sizeLimit:
                              anyOf:
                              - type: "integer"
                              - type: "string"
                              x-kubernetes-int-or-string: true
                              minLength: 1
                          type: "object"
                        ephemeral:
                          properties:
                            volumeClaimTemplate:
                              properties:
                                metadata:
                                  properties:
                                    annotations:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                    creationTimestamp:
                                      type: "string"
                                    deletionGracePeriodSeconds:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                    deletionTimestamp:
                                      type: "string"
                                    finalizers:
                                      items:
                                        type: "string"
                                      type: "array"
                                    generateName:
                                      type: "string"
                                    generation:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                    labels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                    managedFields:
                                      items:
                                        properties:
                                          apiVersion:
                                            type: "string"
                                          fieldsType:
                                            type: "string"
                                          fieldsV1:
                                            type: "object"
                                          manager:
                                            type: "string"
                                          operation:
                                            type: "string"
                                          subresource:
                                            type: "string"
                                          time:
                                            type: "string"
                                        type: "object"
                                      type: "array"
                                    name:
                                      type: "string"
                                    namespace:
                                      type: "string"
                                    ownerReferences:
                                      items:
                                        properties:
                                          apiVersion:
                                            type: "string"
                                          blockOwnerDeletion:
                                            type: "boolean"
                                          controller:
                                            type: "boolean"
                                          kind:
                                            type: "string"
                                          name:
                                            type: "string"
                                          uid:
                                            type: "string"
                                        type: "object"
                                      type: "array"
                                    resourceVersion:
                                      type: "string"
                                    selfLink:
                                      type: "string"
                                    uid:
                                      type: "string"
                                  type: "object"
                                spec:
                                  properties:
                                    accessModes:
                                      items:
                                        type: "string"
                                      type: "array"
                                    dataSource:
                                      properties:
                                        apiGroup:
                                          type: "string"
                                        kind:
                                          type: "string"
                                        name:
                                          type: "string"
                                      type: "object"
                                    dataSourceRef:
                                      properties:
                                        apiGroup:
                                          type: "string"
                                        kind:
                                          type: "string"
                                        name:
                                          type: "string"
                                        namespace:
                                          type: "string"
                                      type: "object"
                                    resources:
                                      properties:
                                        limits:
                                          additionalProperties:
                                            anyOf:
                                            - type: "integer"
                                            - type: "string"
                                            x-kubernetes-int-or-string: true
                                            minLength: 1
                                          type: "object"
                                        requests:
                                          additionalProperties:
                                            anyOf:
                                            - type: "integer"
                                            - type: "string"
                                            x-kubernetes-int-or-string: true
                                            minLength: 1
                                          type: "object"
                                      type: "object"
                                    selector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    storageClassName:
                                      type: "string"
                                    volumeAttributesClassName:
                                      type: "string"
                                    volumeMode:
                                      type: "string"
                                    volumeName:
                                      type: "string"
                                  type: "object"
                              type: "object"
                          type: "object"
                        fc:
                          properties:
                            fsType:
                              type: "string"
                            lun:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            readOnly:
                              type: "boolean"
                            targetWWNs:
                              items:
                                type: "string"
                              type: "array"
                            wwids:
                              items:
                                type: "string"
                              type: "array"
                          type: "object"
                        flexVolume:
                          properties:
                            driver:
                              type: "string"
                            fsType:
                              type: "string"
                            options:
                              additionalProperties:
                                type: "string"
                              type: "object"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                          type: "object"
                        flocker:
                          properties:
                            datasetName:
                              type: "string"
                            datasetUUID:
                              type: "string"
                          type: "object"
                        gcePersistentDisk:
                          properties:
                            fsType:
                              type: "string"
                            partition:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            pdName:
                              type: "string"
                            readOnly:
                              type: "boolean"
                          type: "object"
                        gitRepo:
                          properties:
                            directory:
                              type: "string"
                            repository:
                              type: "string"
                            revision:
                              type: "string"
                          type: "object"
                        glusterfs:
                          properties:
                            endpoints:
                              type: "string"
                            path:
                              type: "string"
                            readOnly:
                              type: "boolean"
                          type: "object"
                        hostPath:
                          properties:
                            path:
                              type: "string"
                            type:
                              type: "string"
                          type: "object"
                        image:
                          properties:
                            pullPolicy:
                              type: "string"
                            reference:
                              type: "string"
                          type: "object"
                        iscsi:
                          properties:
                            chapAuthDiscovery:
                              type: "boolean"
                            chapAuthSession:
                              type: "boolean"
                            fsType:
                              type: "string"
                            initiatorName:
                              type: "string"
                            iqn:
                              type: "string"
                            iscsiInterface:
                              type: "string"
                            lun:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            portals:
                              items:
                                type: "string"
                              type: "array"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            targetPortal:
                              type: "string"
                          type: "object"
                        name:
                          type: "string"
                          maxLength: 63
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        nfs:
                          properties:
                            path:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            server:
                              type: "string"
                          type: "object"
                        persistentVolumeClaim:
                          properties:
                            claimName:
                              type: "string"
                            readOnly:
                              type: "boolean"
                          type: "object"
                        photonPersistentDisk:
                          properties:
                            fsType:
                              type: "string"
                            pdID:
                              type: "string"
                          type: "object"
                        portworxVolume:
                          properties:
                            fsType:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            volumeID:
                              type: "string"
                          type: "object"
                        projected:
                          properties:
                            defaultMode:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            sources:
                              items:
                                properties:
                                  clusterTrustBundle:
                                    properties:
                                      labelSelector:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: "string"
                                                operator:
                                                  type: "string"
                                                values:
                                                  items:
                                                    type: "string"
                                                  type: "array"
                                              type: "object"
                                            type: "array"
                                          matchLabels:
                                            additionalProperties:
                                              type: "string"
                                            type: "object"
                                        type: "object"
                                      name:
                                        type: "string"
                                      optional:
                                        type: "boolean"
                                      path:
                                        type: "string"
                                      signerName:
                                        type: "string"
                                    type: "object"
                                  configMap:
                                    properties:
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: "string"
                                            mode:
                                              type: "integer"
                                              minimum: 0
                                              maximum: 2147483647
                                            path:
                                              type: "string"
                                          type: "object"
                                        type: "array"
                                      name:
                                        type: "string"
                                      optional:
                                        type: "boolean"
                                    type: "object"
                                  downwardAPI:
                                    properties:
                                      items:
                                        items:
                                          properties:
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: "string"
                                                fieldPath:
                                                  type: "string"
                                              type: "object"
                                            mode:
                                              type: "integer"
                                              minimum: 0
                                              maximum: 2147483647
                                            path:
                                              type: "string"
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: "string"
                                                divisor:
                                                  anyOf:
                                                  - type: "integer"
                                                  - type: "string"
                                                  x-kubernetes-int-or-string: true
                                                  minLength: 1
                                                resource:
                                                  type: "string"
                                              type: "object"
                                          type: "object"
                                        type: "array"
                                    type: "object"
                                  secret:
                                    properties:
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: "string"
                                            mode:
                                              type: "integer"
                                              minimum: 0
                                              maximum: 2147483647
                                            path:
                                              type: "string"
                                          type: "object"
                                        type: "array"
                                      name:
                                        type: "string"
                                      optional:
                                        type: "boolean"
                                    type: "object"
                                  serviceAccountToken:
                                    properties:
                                      audience:
                                        type: "string"
                                      expirationSeconds:
                                        type: "integer"
                                        minimum: 0
                                        maximum: 2147483647
                                      path:
                                        type: "string"
                                    type: "object"
                                type: "object"
                              type: "array"
                          type: "object"
                        quobyte:
                          properties:
                            group:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            registry:
                              type: "string"
                            tenant:
                              type: "string"
                            user:
                              type: "string"
                            volume:
                              type: "string"
                          type: "object"
                        rbd:
                          properties:
                            fsType:
                              type: "string"
                            image:
                              type: "string"
                            keyring:
                              type: "string"
                            monitors:
                              items:
                                type: "string"
                              type: "array"
                            pool:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            user:
                              type: "string"
                          type: "object"
                        scaleIO:
                          properties:
                            fsType:
                              type: "string"
                            gateway:
                              type: "string"
                            protectionDomain:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            sslEnabled:
                              type: "boolean"
                            storageMode:
                              type: "string"
                            storagePool:
                              type: "string"
                            system:
                              type: "string"
                            volumeName:
                              type: "string"
                          type: "object"
                        secret:
                          properties:
                            defaultMode:
                              type: "integer"
                              minimum: 0
                              maximum: 2147483647
                            items:
                              items:
                                properties:
                                  key:
                                    type: "string"
                                  mode:
                                    type: "integer"
                                    minimum: 0
                                    maximum: 2147483647
                                  path:
                                    type: "string"
                                type: "object"
                              type: "array"
                            optional:
                              type: "boolean"
                            secretName:
                              type: "string"
                          type: "object"
                        storageos:
                          properties:
                            fsType:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            secretRef:
                              properties:
                                name:
                                  type: "string"
                              type: "object"
                            volumeName:
                              type: "string"
                            volumeNamespace:
                              type: "string"
                          type: "object"
                        vsphereVolume:
                          properties:
                            fsType:
                              type: "string"
                            storagePolicyID:
                              type: "string"
                            storagePolicyName:
                              type: "string"
                            volumePath:
                              type: "string"
                          type: "object"
                      type: "object"
                      required:
                      - "name"
                    maxItems: 16
                    type: "array"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-list-map-keys:
                    - "name"
                type: "object"
                x-kubernetes-validations:
                - message: "labels under app.kubernetes.io/ and ringhold.io/ belong to the operator"
                  rule: "self.labels.all(k, !k.startsWith('app.kubernetes.io/') && !k.startsWith('ringhold.io/'))"
                - message: "RINGHOLD_ variables are set by the operator; see spec.settings"
                  rule: "self.env.all(e, !e.name.startsWith('RINGHOLD_'))"
                - message: "the volumes data, cluster-info, tmp and tls belong to the operator"
                  rule: "!has(self.volumes) || self.volumes.all(v, !(v.name in ['data', 'cluster-info', 'tmp', 'tls']))"
                - message: "each of volumeMounts needs the name of one of volumes"
                  rule: "!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))"
                - message: "a mount in /data, /tmp, /opt/ringhold, /etc/ringhold or /etc/ringhold-tls would hide the server's files"
                  rule: "!has(self.volumeMounts) || self.volumeMounts.all(m, !m.mountPath.matches('^/*(data|tmp|opt/ringhold|etc/ringhold(-tls)?)(/|$)'))"
                - message: "a sidecar needs an image, and another name than kv-server"
                  rule: "!has(self.sidecars) || self.sidecars.all(c, c.name != 'kv-server' && has(c.image))"
                - message: "a sidecar can mount your volumes, tmp, and data with readOnly: true"
                  rule: "!has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, m.name == 'tmp' || (m.name == 'data' && has(m.readOnly) && m.readOnly) || (has(self.volumes) && self.volumes.exists(v, v.name == m.name))))"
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
                    description: "Auto: the operator moves shards so that all members have equal load, for example after new members have joined. Manual: you do it with kv rebalance.\nAuto: The operator replaces lost disks or rebalances shards by itself.\nManual: The operator does so only when you ask for it.\nDefault: Auto"
                    default: "Auto"
                    enum:
                    - "Auto"
                    - "Manual"
                    type: "string"
                  movesAtOnce:
                    description: "Number of shards that can move at the same time in the whole cluster. 0 lets it grow with the number of members.\nDefault: 2"
                    default: 2
                    maximum: 64.0
                    minimum: 0.0
                    type: "integer"
                type: "object"
              recover:
                description: "Recovers a cluster that has lost the disks of a majority for good. This can lose acknowledged writes, and cannot be undone. The condition Recovered gives the result."
                properties:
                  planId:
                    description: "Id of the plan that kv recover prints in a surviving pod. With it you accept all losses in that plan. It is carried out or refused once, so you can leave it here."
                    pattern: "^[0-9a-f]{16}$"
                    type: "string"
                required:
                - "planId"
                type: "object"
              replace:
                description: "Deprecated and ignored: use replaceDisks. The condition ReplaceIgnored gives the value of replaceDisks that replaces the disks of the members named here."
                default: []
                items:
                  maxLength: 64
                  type: "string"
                maxItems: 8
                type: "array"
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
                description: "Number of members that store each key: 1, 3, 5 or 7. With 3 the cluster works while one member is lost, with 5 while two are lost. If you change it, replicas are added or removed while the cluster serves. With 1, a lost disk loses its data.\nDefault: 3"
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
              restartAt:
                description: "Deprecated: use restartTime. Every new text restarts all members one by one."
                maxLength: 64
                type: "string"
              restartTime:
                description: "Set it to the current time to restart all members one by one. Every change of this field begins that restart immediately, even if you set a time in the future."
                maxLength: 64
                type: "string"
                format: "date-time"
              restoreFrom:
                description: "Fills a new cluster from a backup. The cluster is not Ready until that is done."
                properties:
                  backup:
                    description: "The id of the backup to restore, from kv backup list."
                    maxLength: 64
                    type: "string"
                  pod:
                    description: "Settings of the pods that run kv backup. A change does not reach a job that has started."
                    properties:
                      affinity:
                        description: "Rules for the scheduler, as in kubectl explain pod.spec.affinity. Without a nodeAffinity here, the pods get that of the cluster's pod.affinity."
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                      type: "object"
                                    type: "array"
                                type: "object"
                            type: "object"
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        matchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        mismatchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        namespaces:
                                          items:
                                            type: "string"
                                          type: "array"
                                        topologyKey:
                                          type: "string"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                type: "array"
                            type: "object"
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        matchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        mismatchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        namespaces:
                                          items:
                                            type: "string"
                                          type: "array"
                                        topologyKey:
                                          type: "string"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      minimum: 0
                                      maximum: 2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                type: "array"
                            type: "object"
                        type: "object"
                      annotations:
                        description: "Annotations, for example to keep an autoscaler from evicting a job."
                        additionalProperties:
                          type: "string"
                        default: {}
                        maxProperties: 32
                        type: "object"
                      labels:
                        description: "Additional labels. You cannot use the prefixes app.kubernetes.io/ and ringhold.io/."
                        additionalProperties:
                          type: "string"
                        default: {}
                        maxProperties: 32
                        type: "object"
                      nodeSelector:
                        description: "Labels that a machine must have. If not set, those of the cluster's pod.nodeSelector."
                        additionalProperties:
                          type: "string"
                        maxProperties: 32
                        type: "object"
                      priorityClassName:
                        description: "Name of the PriorityClass of the pods. If not set, Kubernetes uses its default class."
                        maxLength: 253
                        type: "string"
                      resources:
                        description: "CPU and memory of each pod, as in kubectl explain pod.spec.containers.resources. If not set, a pod requests 50m and 256Mi, and its memory limit is 1Gi. Do not set a lower limit."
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
                              minLength: 1
                            type: "object"
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: "integer"
                              - type: "string"
                              x-kubernetes-int-or-string: true
                              minLength: 1
                            type: "object"
                        type: "object"
                      tolerations:
                        description: "Taints of machines that the pods tolerate, as in kubectl explain pod.spec.tolerations. If not set, those of the cluster's pod.tolerations."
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
                              minimum: 0
                              maximum: 2147483647
                            value:
                              type: "string"
                          type: "object"
                        maxItems: 32
                        type: "array"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "labels under app.kubernetes.io/ and ringhold.io/ belong to the operator"
                      rule: "self.labels.all(k, !k.startsWith('app.kubernetes.io/') && !k.startsWith('ringhold.io/'))"
                    - message: "job-name, controller-uid and labels under batch.kubernetes.io/ belong to Kubernetes"
                      rule: "self.labels.all(k, !k.startsWith('batch.kubernetes.io/') && k != 'job-name' && k != 'controller-uid')"
                  repository:
                    description: "Where the backups of one cluster are stored: in S3 at url, or on a volume."
                    properties:
                      caConfigMapName:
                        description: "A ConfigMap whose ca.crt has the CA that signed the S3 server's certificate, as PEM. Set it if that CA is a private one."
                        maxLength: 253
                        minLength: 1
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                        type: "string"
                      proxy:
                        description: "HOST:PORT of an HTTP proxy that needs no login. The pods use it for HTTPS, except for names that end in .svc or .cluster.local."
                        maxLength: 259
                        pattern: "^[-.0-9A-Za-z]+:[0-9]{1,5}$"
                        type: "string"
                      secretName:
                        description: "A Secret with RINGHOLD_BACKUP_KEY, which encrypts the backups. With url it can also have AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL. Keep a copy of the key outside of Kubernetes."
                        maxLength: 253
                        minLength: 1
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                        type: "string"
                      serviceAccountName:
                        description: "The pods run as this service account. Set it if AWS gives them access to the bucket by their identity, or if the driver of the volume uses the identity of the pod."
                        maxLength: 253
                        pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$"
                        type: "string"
                      url:
                        description: "The URL names the bucket and a prefix in it, for example s3://backups/orders."
                        maxLength: 1024
                        pattern: "^s3://[^/]+.*$"
                        type: "string"
                      volume:
                        description: "A directory on a PersistentVolumeClaim. You create the claim, and the operator never changes or deletes it."
                        properties:
                          allowDeletionWithNamespace:
                            description: "If true, you accept that all backups are deleted with the claim, and so with its namespace. Otherwise backups need a volume with the reclaim policy Retain. A restore ignores this field."
                            type: "boolean"
                          claimName:
                            description: "Name of a PersistentVolumeClaim in this namespace."
                            maxLength: 253
                            minLength: 1
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                            type: "string"
                          path:
                            description: "The directory inside the volume, for example shop/orders. Each of its names begins with a letter, a digit or an underscore. If not set, the repository is the top directory."
                            maxLength: 255
                            pattern: "^[_0-9A-Za-z][-._0-9A-Za-z]*(/[_0-9A-Za-z][-._0-9A-Za-z]*)*$"
                            type: "string"
                        required:
                        - "claimName"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "a claim named data-NAME-NUMBER can belong to a member and be deleted with it"
                          rule: "!self.claimName.matches('^data-.+-[0-9]+$')"
                    required:
                    - "secretName"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a repository needs either url or volume"
                      rule: "has(self.url) != has(self.volume)"
                    - message: "caConfigMapName and proxy are only for a repository with url"
                      rule: "!has(self.volume) || !(has(self.caConfigMapName) || has(self.proxy))"
                  scratch:
                    description: "A volume on which the job rebuilds the data. It is deleted with the job's pod. If not set, the job uses the disk of its machine, where Kubernetes may evict it for using too much."
                    properties:
                      size:
                        description: "The size of the volume, for example 20Gi. It needs room for 2 shards and the log."
                        anyOf:
                        - type: "integer"
                        - type: "string"
                        x-kubernetes-int-or-string: true
                      storageClassName:
                        description: "Storage class of the volume. If not set, Kubernetes uses its default class."
                        maxLength: 253
                        pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$"
                        type: "string"
                    required:
                    - "size"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "scratch.size is an amount of bytes, for example 10Gi"
                      rule: "isQuantity(string(self.size)) && quantity(string(self.size)).isGreaterThan(quantity('0'))"
                  segment:
                    description: "The last segment of the uploaded change log to restore; time is then ignored. You need it only after a clock error, and the output of the restore job then names it."
                    maxLength: 100
                    pattern: "^log/[-0-9a-z]+$"
                    type: "string"
                  time:
                    description: "The cluster is restored as it was at this time, for example 2026-12-17T07:00:00Z."
                    maxLength: 64
                    type: "string"
                    format: "date-time"
                required:
                - "repository"
                type: "object"
              rollout:
                description: "How members are restarted after a change: one by one, and a ready member only while every shard has all its replicas."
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
                  readyTimeout:
                    description: "Deprecated: use readyTimeoutSeconds. A duration such as 1h30m. It is used instead of readyTimeoutSeconds while that has its default value."
                    maxLength: 16
                    pattern: "^([0-9]+(ms|s|m|h))+$"
                    type: "string"
                  readyTimeoutSeconds:
                    description: "Seconds after which a restart counts as stuck: the condition Progressing then has the reason RolloutStuck. The rollout still waits until all replicas are running and up to date.\nDefault: 600"
                    default: 600
                    minimum: 1.0
                    type: "integer"
                type: "object"
              settings:
                description: "Settings of the server. One that is not set has the server's default. A change restarts the members one by one."
                properties:
                  compactionMibPerSecond:
                    description: "MiB per second that the flushes and compactions of a member may write. 0 means no limit."
                    maximum: 1000000.0
                    minimum: 0.0
                    type: "integer"
                  diskFreeMibMin:
                    description: "A member takes no new data when less than this many MiB of its volume are free."
                    maximum: 1000000.0
                    minimum: 0.0
                    type: "integer"
                  historyMib:
                    description: "The most MiB of its past changes that each shard keeps for watchers and backups."
                    maximum: 1000000.0
                    minimum: 1.0
                    type: "integer"
                  historyMinutes:
                    description: "Minutes for which a shard keeps its changes for watchers and backups."
                    maximum: 1000000.0
                    minimum: 1.0
                    type: "integer"
                  httpHosts:
                    description: "The only names, besides localhost and IP addresses, that the HTTP API answers to."
                    items:
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      type: "string"
                    maxItems: 32
                    minItems: 1
                    type: "array"
                  logFormat:
                    description: "Format of the members' logs.\nText: The log is plain text for people.\nJson: One JSON object on each line."
                    enum:
                    - "Json"
                    - "Text"
                    type: "string"
                  tracingEndpoint:
                    description: "URL of a collector's OTLP/gRPC port, for example http://collector.monitoring:4317. If not set, tracing is off. If a NetworkPolicy of yours limits the egress of the members, allow it there."
                    maxLength: 270
                    pattern: "^https?://[-.A-Za-z0-9]+:[0-9]{1,5}$"
                    type: "string"
                  tracingSampleRatio:
                    description: "Fraction of the calls that arrive without a trace context that are traced, for example 0.01."
                    maximum: 1.0
                    minimum: 0.0
                    type: "number"
                type: "object"
              shards:
                description: "Number of shards of a new cluster. Shards are the parts that the keys are divided into. Each has one leader, which takes its writes. With more members than copies of each key, a rebalance splits shards until every member holds data. More shards make writes slower. You cannot change this field later.\nDefault: 1"
                default: 1
                maximum: 1024.0
                minimum: 1.0
                type: "integer"
              storage:
                description: "The volume of each member."
                properties:
                  nodeLabels:
                    description: "Keys of labels by which your storage driver ties a volume to one machine. The operator replaces such a volume when its machine is gone. It already knows kubernetes.io/hostname and the keys of TopoLVM, OpenEBS and DirectPV."
                    items:
                      maxLength: 317
                      type: "string"
                    maxItems: 8
                    type: "array"
                  size:
                    description: "Size of each volume, for example 10Gi. If you increase it, the volumes grow if their storage class allows it. If you decrease it, the operator checks that the data fits, and replaces the disks one by one. The members keep working meanwhile."
                    anyOf:
                    - type: "integer"
                    - type: "string"
                    x-kubernetes-int-or-string: true
                  storageClassName:
                    description: "Storage class of the volumes. If not set, new volumes get the default class of Kubernetes. If you name another class, the operator replaces the disks one by one."
                    maxLength: 253
                    pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$"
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
                - message: "storage.nodeLabels takes labels that name one machine. With that of a zone, region or rack, volumes that still have their data would be deleted"
                  rule: "!has(self.nodeLabels) || self.nodeLabels.all(k, !k.lowerAscii().matches('zone|region|rack'))"
              tls:
                description: "Encrypts everything that the members send and receive, and asks callers who they are. With tls: {} the operator makes and renews the certificates. It sets that in a new cluster, unless allowUnauthenticated is true. To add it to a running cluster, see allowPlaintext. You cannot remove it."
                properties:
                  additionalHosts:
                    description: "More DNS names and IPv4 addresses for the members' certificate, such as that of a load balancer. The members use the new certificate within two minutes, without a restart."
                    default: []
                    items:
                      maxLength: 253
                      pattern: "^((\\*\\.)?([a-z0-9]([-a-z0-9]*[a-z0-9])?\\.)*[a-z]([-a-z0-9]*[a-z0-9])?|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\\.){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9]))$"
                      type: "string"
                    maxItems: 32
                    type: "array"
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
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "rotateTime is for the operator's certificates; replace your own in their Secret"
                  rule: "!(has(self.secretName) && has(self.rotateTime))"
                - message: "additionalHosts is for the operator's certificates; add the names to your own, with cert-manager in dnsNames or ipAddresses"
                  rule: "!has(self.secretName) || size(self.additionalHosts) == 0"
              topology:
                description: "How the members are spread over zones and machines. A change restarts them one by one."
                default:
                  zones: "Preferred"
                  hosts: "Required"
                properties:
                  hosts:
                    description: "Whether each member runs on its own machine.\nRequired: The pods must be spread. A pod waits until there is a suitable machine.\nPreferred: The pods are spread if possible, and are scheduled anyway if not.\nIgnored: The pods can run anywhere.\nDefault: Required"
                    default: "Required"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                  minZones:
                    description: "With zones: Required, the number of zones that the members need. While fewer zones have machines, each takes only one member, so that an autoscaler adds machines in other zones. The default is status.defaultMinZones, or else 1."
                    maximum: 7.0
                    minimum: 1.0
                    type: "integer"
                  zones:
                    description: "Whether the members are spread evenly over the zones. The label topology.kubernetes.io/zone of a machine names its zone.\nRequired: The pods must be spread. A pod waits until there is a suitable machine.\nPreferred: The pods are spread if possible, and are scheduled anyway if not.\nIgnored: The pods can run anywhere.\nDefault: Preferred"
                    default: "Preferred"
                    enum:
                    - "Ignored"
                    - "Preferred"
                    - "Required"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "topology.minZones needs topology.zones: Required"
                  rule: "!has(self.minZones) || self.zones == 'Required'"
              version:
                description: "Tag of the server's image, for example 0.3.0. If you change it, the members are restarted one by one. Members that are not ready go first. A ready member is restarted only while all replicas are running and up to date. A version that is too old for the data does not start."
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
            - message: "image.digest decides which image runs, so a new version needs its own digest. Change both, or remove image.digest"
              rule: "!has(self.image.digest) || !has(oldSelf.image.digest) || self.version == oldSelf.version || self.image.digest != oldSelf.image.digest"
            - message: "you cannot remove tls or change its secretName; you can change what is in the Secret"
              rule: "!has(oldSelf.tls) || (has(self.tls) && has(self.tls.secretName) == has(oldSelf.tls.secretName) && (!has(self.tls.secretName) || self.tls.secretName == oldSelf.tls.secretName))"
            - message: "allowUnauthenticated is for a cluster without tls, so remove it. To let callers without TLS into a cluster that has tls, set tls.allowPlaintext"
              rule: "!has(self.tls) || !has(self.allowUnauthenticated) || !self.allowUnauthenticated"
            - message: "this change of allowUnauthenticated alone would not protect the cluster. Add tls with allowPlaintext: true in the same change"
              rule: "has(self.tls) || !has(self.allowUnauthenticated) || self.allowUnauthenticated || (has(oldSelf.allowUnauthenticated) && !oldSelf.allowUnauthenticated)"
            - message: "external needs tls without allowPlaintext, or everybody outside could read and change all data"
              rule: "!has(self.external) || (has(self.tls) && !self.tls.allowPlaintext)"
            - message: "restoreFrom is only for a new cluster; for a running one use kv backup restore"
              rule: "has(oldSelf.restoreFrom) || !has(self.restoreFrom)"
          status:
            description: "The state of the cluster when the operator last checked it, and what the operator is doing."
            properties:
              clusterId:
                description: "Id of the cluster, set when it was created or recovered. If the pods belong to a cluster with another id, the operator changes nothing."
                type: "string"
              conditions:
                description: "Conditions that tools can wait for. Available: every shard takes writes. Ready: the cluster is as the spec says. Progressing: the operator is changing something. Degraded: something is wrong. Paused: spec.paused is true. ScaleInBlocked: a member cannot be removed now. ReplicationBlocked: the number of replicas cannot be changed now. UpdatePending: the pods use older settings until their next restart. TlsDegraded: the operator cannot use the certificate, or read the keys of tokens. ZoneAtRisk: the loss of one zone would stop a shard, or members wait for another zone. ReplaceIgnored, only while spec.replace is set: a disk that it asks for is not in spec.replaceDisks. Recovered, only while spec.recover is set: its plan was carried out."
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
              defaultMinZones:
                description: "The default of spec.topology.minZones. It is 3 for a cluster that was created with spec.topology.zones: Required and several replicas of each shard. Others have none, because their volumes may already lie in fewer zones."
                type: "integer"
              draining:
                description: "Ids of the disks that the operator drains. Disks that a person drains are not listed, and the operator does not change them."
                items:
                  type: "string"
                type: "array"
              epoch:
                description: "Version of the cluster's configuration. Every change of members or shards raises it. Pass it to kv with --epoch to make sure that nothing has changed since you looked."
                type: "integer"
              founders:
                description: "Number of members, counted from the first, that a new disk contacts to join. At first these created the cluster. If all their disks are lost, it rises to the number of pods."
                type: "integer"
              highestReplicationFactor:
                description: "The highest spec.replicationFactor so far. If the cluster's own replication factor is higher than this, the operator does not lower it."
                type: "integer"
              initialReplicationFactor:
                description: "The first spec.replicationFactor. It stays in the settings of the pods."
                type: "integer"
              labelSelector:
                description: "Label selector of the pods, for autoscalers."
                type: "string"
              lostMembers:
                description: "Members whose volume is on a machine that is gone. They get new disks after spec.failover.afterSeconds, unless spec.failover.mode is Manual."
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
                    machine:
                      description: "Deprecated: the same as nodeName."
                      type: "string"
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
                  startedAt:
                    description: "Deprecated: the same as startTime."
                    type: "string"
                  step:
                    description: "The current step."
                    type: "string"
                  stepAt:
                    description: "Deprecated: the same as stepTime."
                    type: "string"
                  stepTime:
                    description: "When the current step started."
                    type: "string"
                    format: "date-time"
                  target:
                    description: "The member or volume that it changes. It can be empty."
                    type: "string"
                  type:
                    description: "The kind of operation, for example ScaleOut, Rollout or Replace. Blocked: you have to decide something. Unknown: the operator cannot get the state of the cluster, and changes nothing."
                    type: "string"
                type: "object"
              phase:
                description: "Deprecated: use conditions. Creating, Running, Changing, Maintenance, Paused, Hibernated, Blocked or Unknown."
                type: "string"
              readyReplicas:
                description: "Number of pods that are ready."
                type: "integer"
              recovery:
                description: "What has become of the last spec.recover."
                properties:
                  cancellations:
                    description: "The plans that are no longer requested, but that a member may have stored. The operator cancels them until none can be carried out."
                    items:
                      properties:
                        expiryTime:
                          description: "When the confirmation has expired even on a member that has not heard of the cancellation."
                          type: "string"
                        message:
                          description: "Why its request has ended."
                          type: "string"
                        planId:
                          description: "Id of the plan."
                          type: "string"
                      type: "object"
                    type: "array"
                  message:
                    description: "What it waits for, or why it was refused."
                    type: "string"
                  planId:
                    description: "Id of the plan."
                    type: "string"
                  state:
                    description: "How far the recovery has come.\nRequested: The operator asks the surviving members, and none has accepted the plan yet.\nConfirmed: The surviving members carry out the plan.\nCancelling: The request has ended, but a member may have stored the plan. The operator cancels it.\nRefused: The plan was refused, was cancelled or has expired. No member can begin to carry it out.\nRecovered: The recovery is complete, and the cluster runs under a new cluster id."
                    enum:
                    - "Cancelling"
                    - "Confirmed"
                    - "Recovered"
                    - "Refused"
                    - "Requested"
                    type: "string"
                  unanswered:
                    description: "True if a member may have stored the plan without the operator learning of it. The operator then keeps asking, even if other members compute a different plan or find no usable replica."
                    type: "boolean"
                type: "object"
              replacing:
                description: "Deprecated: for each member in spec.replace, the disk that it had when it was put there."
                items:
                  properties:
                    name:
                      description: "Name of the member."
                      type: "string"
                    storeId:
                      description: "Id of the disk."
                      type: "string"
                  type: "object"
                  required:
                  - "name"
                type: "array"
                x-kubernetes-list-type: "map"
                x-kubernetes-list-map-keys:
                - "name"
              replicas:
                description: "Number of pods that should exist now. It reaches spec.replicas step by step."
                type: "integer"
              replicationFactor:
                description: "Number of replicas that is set in the cluster. Every shard has that many once Ready is true."
                type: "integer"
              restoreTime:
                description: "When the restore of spec.restoreFrom was finished."
                type: "string"
              retainedDisks:
                description: "Ids of the disks that a recovery has left out, and whose volume claims still exist. To delete one, name it in spec.replaceDisks."
                items:
                  type: "string"
                type: "array"
              shards:
                description: "How many shards have all their replicas. The meta group, which stores the configuration of the cluster, counts as one shard."
                properties:
                  atRisk:
                    description: "Number of shards that work, but with too few running, up-to-date replicas."
                    type: "integer"
                  summary:
                    description: "The fields whole and total as WHOLE/TOTAL, for example 4/4. The meta group counts as one."
                    type: "string"
                  total:
                    description: "Number of Raft shards, including the meta group. Available keyspaces do not count."
                    type: "integer"
                  unavailable:
                    description: "Number of shards without a leader or a working majority of their replicas. Their keys cannot be read or written until members come back."
                    type: "integer"
                  whole:
                    description: "Number of shards that have as many replicas as they should, all running and up to date."
                    type: "integer"
                type: "object"
              targetVersion:
                description: "Version that the members should run."
                type: "string"
              version:
                description: "Oldest version that a member runs."
                type: "string"
              volumeSize:
                description: "Size of the smallest volume."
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
        - message: "spec.tls would lock out the applications that use this cluster now. Add it with allowPlaintext: true, and set that to false when they all use TLS"
          rule: "has(oldSelf.spec.tls) || !has(self.spec.tls) || self.spec.tls.allowPlaintext || !has(oldSelf.status) || !has(oldSelf.status.clusterId)"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.labelSelector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
