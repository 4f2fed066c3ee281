- apiGroups: [ringhold.io]
  resources: [kvclusters, kvclusters/status, kvclusters/scale, kvkeyspaces, kvroles, kvusers, kvbackups, kvbackupschedules]
  verbs: [get, list, watch]
