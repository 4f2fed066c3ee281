- apiGroups: [ringhold.io]
  resources: [kvclusters, kvclusters/status, kvclusters/scale, kvroles, kvusers]
  verbs: [get, list, watch]
