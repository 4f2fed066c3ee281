# Written by `make manifests`; do not change it here.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kv-operator-clusters
  labels: {app.kubernetes.io/name: kv-operator, app.kubernetes.io/part-of: ringhold}
rules:
- apiGroups: [ringhold.io]
  resources: [kvbackups, kvbackupschedules]
  verbs: [get, list, watch]
- apiGroups: [ringhold.io]
  resources: [kvclusters]
  verbs: [get, list, watch, patch]
- apiGroups: [ringhold.io]
  resources: [kvkeyspaces, kvroles, kvusers]
  verbs: [get, list, watch, patch, update]
- apiGroups: [ringhold.io]
  resources: [kvclusters/status, kvkeyspaces/status, kvroles/status, kvusers/status, kvbackups/status, kvbackupschedules/status]
  verbs: [get, patch, update]
- apiGroups: [ringhold.io]
  resources: [kvclusters/finalizers, kvbackups/finalizers, kvbackupschedules/finalizers]
  verbs: [update]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [configmaps, serviceaccounts]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
- apiGroups: [batch]
  resources: [jobs, cronjobs]
  verbs: [get, create, patch]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, create, patch]
- apiGroups: [""]
  resources: [events]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kv-operator-machines
  labels: {app.kubernetes.io/name: kv-operator, app.kubernetes.io/part-of: ringhold}
rules:
- apiGroups: [""]
  resources: [nodes, persistentvolumes]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kv-operator-leases
  namespace: ringhold-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ringhold-view
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true", rbac.authorization.k8s.io/aggregate-to-edit: "true", rbac.authorization.k8s.io/aggregate-to-admin: "true"}
rules:
- apiGroups: [ringhold.io]
  resources: [kvclusters, kvclusters/status, kvclusters/scale, kvkeyspaces, kvroles, kvusers, kvbackups, kvbackupschedules]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ringhold-edit
  labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true", rbac.authorization.k8s.io/aggregate-to-admin: "true"}
rules:
- apiGroups: [ringhold.io]
  resources: [kvclusters, kvkeyspaces, kvroles, kvusers, kvbackups, kvbackupschedules]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
- apiGroups: [ringhold.io]
  resources: [kvclusters/scale]
  verbs: [get, update, patch]
