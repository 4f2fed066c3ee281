# Generated from io.ringhold.operator.api; `make crds` writes it anew.
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvusers.ringhold.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "ringhold.io"
  names:
    kind: "KvUser"
    plural: "kvusers"
    singular: "kvuser"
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
        description: "A user of a KvCluster of the same namespace. It logs in with a service account, or with the name of this resource and a password."
        properties:
          spec:
            description: "Who the user is and what it may do. The operator undoes changes that you make with kv user."
            properties:
              applicationNamespace:
                description: "Namespace of the application, if it is not that of the cluster. The operator copies the ConfigMap CLUSTER-ca there. That namespace must agree, with the annotation ringhold.io/clusters: NAMESPACE.CLUSTER."
                maxLength: 63
                pattern: "^[a-z0-9][-a-z0-9]*$"
                type: "string"
              bytesPerSecond:
                description: "Limit on the user's bytes of keys and values per second on each member. 0 means no limit.\nDefault: 0"
                default: 0
                minimum: 0.0
                type: "integer"
              cluster:
                description: "Name of the KvCluster. You cannot change it later."
                maxLength: 40
                minLength: 1
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                type: "string"
              operationsPerSecond:
                description: "Limit on the user's gets, puts, deletes and scan pages per second and member. 0: no limit.\nDefault: 0"
                default: 0
                minimum: 0.0
                type: "integer"
              roles:
                description: "Names of the user's roles."
                default: []
                items:
                  type: "string"
                maxItems: 64
                type: "array"
              serviceAccount:
                description: "Name of the service account in the application's namespace whose tokens log in as this user. If not set, the operator writes a new password to the Secret CLUSTER-user-NAME there."
                maxLength: 160
                minLength: 1
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                type: "string"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "you cannot change cluster, serviceAccount or applicationNamespace; make a new KvUser"
              rule: "self.cluster == oldSelf.cluster && has(self.serviceAccount) == has(oldSelf.serviceAccount) && (!has(self.serviceAccount) || self.serviceAccount == oldSelf.serviceAccount) && has(self.applicationNamespace) == has(oldSelf.applicationNamespace) && (!has(self.applicationNamespace) || self.applicationNamespace == oldSelf.applicationNamespace)"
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
        x-kubernetes-validations:
        - message: "the names admin, node and anonymous are reserved"
          rule: "!(self.metadata.name in ['admin', 'node', 'anonymous'])"
        required:
        - "spec"
    served: true
    storage: true
    subresources:
      status: {}
