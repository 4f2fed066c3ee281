# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvbackupschedules.ringhold.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "ringhold.io"
  names:
    kind: "KvBackupSchedule"
    plural: "kvbackupschedules"
    singular: "kvbackupschedule"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      priority: 0
      type: "string"
      description: "Name of a KvCluster in this namespace."
    - jsonPath: ".status.lastBackup"
      name: "Backed up"
      priority: 0
      type: "date"
      description: "When the last backup was finished."
    - jsonPath: ".status.lastVerifiedRestore"
      name: "Verified"
      priority: 0
      type: "date"
      description: "When the last test restore succeeded. Only a KvBackupSchedule has it."
    - jsonPath: ".status.conditions[0].message"
      name: "Status"
      priority: 0
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "Regular backups of a KvCluster, the log of its changes, and regular test restores."
        properties:
          spec:
            description: "What to back up, where to, and when."
            properties:
              cluster:
                description: "Name of a KvCluster in this namespace."
                maxLength: 40
                minLength: 1
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                type: "string"
              continuous:
                description: "If true, a pod uploads all changes every 5 seconds, so you can restore any moment.\nDefault: true"
                default: true
                type: "boolean"
              keep:
                description: "How many backups stay in the repository. Those of a KvBackup count too. The newest backup that has passed a test restore also stays.\nDefault: 7"
                default: 7
                minimum: 1.0
                type: "integer"
              keepDays:
                description: "The repository also keeps the backups and the log that a restore to any moment of this many past days needs. Upgrade an old cluster before you set it: the jobs run the kv command of the cluster's image, and fail if that lacks the option --keep-for."
                maximum: 36500.0
                minimum: 1.0
                type: "integer"
              mibPerSecond:
                description: "The backup runs at this fixed speed, and 0 means no limit. By default a backup slows down when the nodes are busy."
                minimum: 0.0
                type: "integer"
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
              schedule:
                description: "When to back up, in the format of a CronJob, in UTC. The first backup starts at once.\nDefault: 0 2 * * *"
                default: "0 2 * * *"
                type: "string"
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
              suspend:
                description: "If true, no job starts, and no old backup is deleted. Unless continuous is false, the log of changes is still uploaded, and its pod still makes a backup if the log continues none.\nDefault: false"
                default: false
                type: "boolean"
              verifySchedule:
                description: "When to test a backup by restoring it to scratch space and comparing digests, as cron in UTC.\nDefault: 0 5 * * *"
                default: "0 5 * * *"
                type: "string"
            required:
            - "cluster"
            - "repository"
            type: "object"
          status:
            description: "What the jobs of this resource have done."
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
              lastBackup:
                description: "When the last backup was finished."
                type: "string"
              lastVerifiedRestore:
                description: "When the last test restore succeeded. Only a KvBackupSchedule has it."
                type: "string"
              repository:
                description: "The URL, or the claim and the path, that the other fields are about. Only a KvBackupSchedule has it."
                type: "string"
              repositoryChangeTime:
                description: "When the schedule last got another repository. Earlier jobs do not count."
                type: "string"
              restorableFrom:
                description: "The earliest moment that can be restored, as the last scheduled backup has found it. Only a KvBackupSchedule has it."
                type: "string"
              restorableUntil:
                description: "The moment whose data the last scheduled backup holds. If the log of changes is uploaded, you can also restore the moments between the backups, and later ones."
                type: "string"
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "the name can have 40 characters at most"
          rule: "size(self.metadata.name) <= 40"
        required:
        - "spec"
    served: true
    storage: true
    subresources:
      status: {}
