- apiGroups: [ringhold.io]
  resources: [kvclusters, kvclusters/status, kvclusters/scale, kvroles, kvusers, kvbackups, kvbackupschedules]
  verbs: [get, list, watch]
