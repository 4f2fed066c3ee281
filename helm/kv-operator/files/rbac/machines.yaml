# What no Role can grant: zones of machines, volumes whose machine is gone, classes whose volumes can grow.
- apiGroups: [""]
  resources: [nodes, persistentvolumes]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
# Whether a namespace accepts the objects of a KvUser.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
