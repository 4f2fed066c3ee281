# promtool test rules ringhold_test.yml: each rule fires, and does not fire for what looks like it.
rule_files: [ringhold.yml]
evaluation_interval: 30s
tests:
- name: shard 1 loses its leader, shard 2 elects another one, shard 3 has one that says nothing
  interval: 30s
  input_series:
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '1x10 0x30'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-1", shard="1"}', values: '0x40'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-0", shard="2"}', values: '1x10 0x30'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-1", shard="2"}', values: '0x11 1x30'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-0", shard="3"}', values: '1x40'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-1", shard="3"}', values: '_x40'}
  promql_expr_test:
  - {expr: 'count by (shard) (ALERTS{alertname="RingholdQuorumLost", alertstate="firing"})', eval_time: 6m, exp_samples: []}
  - {expr: 'count by (shard) (ALERTS{alertname="RingholdQuorumLost", alertstate="firing"})', eval_time: 7m, exp_samples: [{labels: '{shard="1"}', value: 1}]}

- name: a pod stays down, another one restarts, a third is of another program
  interval: 30s
  input_series:
  - {series: 'up{job="ringhold", namespace="shop", cluster="orders", pod="orders-0"}', values: '1x10 0x30'}
  - {series: 'up{job="ringhold", namespace="shop", cluster="orders", pod="orders-1"}', values: '1x10 0x4 1x30'}
  - {series: 'up{job="other", pod="x"}', values: '0x40'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdMemberDown", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdMemberDown", alertstate="firing"})', eval_time: 11m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}

- name: orders-2 hears of no leader; shard 2 has none that anybody could hear of
  interval: 30s
  input_series:
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '1x60'}
  - {series: 'ringhold_raft_leader_known{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '1x60'}
  - {series: 'ringhold_raft_leader_known{namespace="shop", cluster="orders", pod="orders-2", shard="1"}', values: '1x10 0x50'}
  - {series: 'ringhold_raft_leading{namespace="shop", cluster="orders", pod="orders-0", shard="2"}', values: '0x60'}
  - {series: 'ringhold_raft_leader_known{namespace="shop", cluster="orders", pod="orders-0", shard="2"}', values: '0x60'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdMemberCutOff", alertstate="firing"})', eval_time: 14m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdMemberCutOff", alertstate="firing"})', eval_time: 16m, exp_samples: [{labels: '{pod="orders-2"}', value: 1}]}

- name: one replica does not catch up, another one does
  interval: 30s
  input_series:
  - {series: 'ringhold_raft_lag_entries{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '0x10 9000+100x40'}
  - {series: 'ringhold_raft_lag_entries{namespace="shop", cluster="orders", pod="orders-1", shard="1"}', values: '0x10 9000-500x17 0x40'}
  - {series: 'ringhold_raft_lag_entries{namespace="shop", cluster="orders", pod="orders-2", shard="1"}', values: '4096x60'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdReplicaLagging", alertstate="firing"})', eval_time: 14m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdReplicaLagging", alertstate="firing"})', eval_time: 16m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}

- name: a replica that is few entries behind copies its shard for long, another one for a moment
  interval: 30s
  input_series:
  - {series: 'ringhold_raft_lag_entries{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '100x50'}
  - {series: 'ringhold_raft_behind{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '0x10 1x40'}
  - {series: 'ringhold_raft_behind{namespace="shop", cluster="orders", pod="orders-1", shard="1"}', values: '0x10 1x10 0x30'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdReplicaLagging", alertstate="firing"})', eval_time: 16m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}

- name: elections of shard 1 follow each other; shard 2 has four, as in a rolling restart; a replica of shard 3 is new
  interval: 1m
  input_series:
  - {series: 'ringhold_raft_term{namespace="shop", cluster="orders", pod="orders-0", shard="1"}', values: '5x10 6+1x20'}
  - {series: 'ringhold_raft_term{namespace="shop", cluster="orders", pod="orders-0", shard="2"}', values: '5x10 6+1x3 9x20'}
  - {series: 'ringhold_raft_term{namespace="shop", cluster="orders", pod="orders-0", shard="3"}', values: '_x9 0x2 57x20'}
  promql_expr_test:
  - {expr: 'count by (shard) (ALERTS{alertname="RingholdLeaderFlapping", alertstate="firing"})', eval_time: 15m, exp_samples: []}
  - {expr: 'count by (shard) (ALERTS{alertname="RingholdLeaderFlapping", alertstate="firing"})', eval_time: 22m, exp_samples: [{labels: '{shard="1"}', value: 1}]}

- name: quarantined and damaged replicas, for good and for a moment
  interval: 30s
  input_series:
  - {series: 'ringhold_node_quarantined{namespace="shop", cluster="orders", pod="orders-0"}', values: '0x10 2x50'}
  - {series: 'ringhold_node_quarantined{namespace="shop", cluster="orders", pod="orders-1"}', values: '0x10 2x8 0x50'}
  - {series: 'ringhold_node_damaged{namespace="shop", cluster="orders", pod="orders-0"}', values: '0x10 2x50'}
  - {series: 'ringhold_node_damaged{namespace="shop", cluster="orders", pod="orders-1"}', values: '0x10 2x8 0x50'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdQuarantined", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdQuarantined", alertstate="firing"})', eval_time: 11m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDamaged", alertstate="firing"})', eval_time: 19m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDamaged", alertstate="firing"})', eval_time: 21m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}

- name: one clock is right, one behind, one ahead
  interval: 30s
  input_series:
  - {series: 'ringhold_node_clock_ahead_seconds{namespace="shop", cluster="orders", pod="orders-0"}', values: '0x60'}
  - {series: 'ringhold_node_clock_ahead_seconds{namespace="shop", cluster="orders", pod="orders-1"}', values: '0x10 -300x50'}
  - {series: 'ringhold_node_clock_ahead_seconds{namespace="shop", cluster="orders", pod="orders-2"}', values: '0x20 6x40'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdClockWrong", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdClockWrong", alertstate="firing"})', eval_time: 12m, exp_samples: [{labels: '{pod="orders-1"}', value: 1}]}
  - {expr: 'count(ALERTS{alertname="RingholdClockWrong", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 2}]}

- name: background work fails on one node; the other one restarts
  interval: 30s
  input_series:
  - {series: 'ringhold_storage_failures_total{namespace="shop", cluster="orders", pod="orders-0"}', values: '0x10 1x50'}
  - {series: 'ringhold_storage_failures_total{namespace="shop", cluster="orders", pod="orders-1"}', values: '3x10 0x50'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdStorageFailures", alertstate="firing"})', eval_time: 5m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdStorageFailures", alertstate="firing"})', eval_time: 8m, exp_samples: [{labels: '{pod="orders-0"}', value: 1}]}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdStorageFailures", alertstate="firing"})', eval_time: 28m, exp_samples: []}

- name: "disks: enough, level low, a tenth free, full"
  interval: 30s
  input_series:
  - {series: 'ringhold_disk_level{namespace="shop", cluster="orders", pod="enough"}', values: '0x60'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="enough"}', values: '50000000000x60'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="enough"}', values: '100000000000x60'}
  - {series: 'ringhold_disk_level{namespace="shop", cluster="orders", pod="low"}', values: '0x10 1x50'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="low"}', values: '1000000000x60'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="low"}', values: '3000000000x60'}
  - {series: 'ringhold_disk_level{namespace="shop", cluster="orders", pod="tenth"}', values: '0x60'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="tenth"}', values: '50000000000x10 10000000000x50'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="tenth"}', values: '100000000000x60'}
  - {series: 'ringhold_disk_level{namespace="shop", cluster="orders", pod="full"}', values: '0x10 2x50'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="full"}', values: '50000000000x10 100000000x50'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="full"}', values: '100000000000x60'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskLow", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskLow", alertstate="firing"})', eval_time: 11m, exp_samples: [{labels: '{pod="low"}', value: 1}, {labels: '{pod="tenth"}', value: 1}]}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskCritical", alertstate="firing"})', eval_time: 5m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskCritical", alertstate="firing"})', eval_time: 7m, exp_samples: [{labels: '{pod="full"}', value: 1}]}

- name: "disks: one fills within a day, one fills as fast and is large, one is full of what does not grow"
  interval: 1m
  input_series:
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="fills"}', values: '38000000000-50000000x300'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="fills"}', values: '100000000000x300'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="large"}', values: '138000000000-50000000x300'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="large"}', values: '150000000000x300'}
  - {series: 'ringhold_disk_free_bytes{namespace="shop", cluster="orders", pod="still"}', values: '30000000000x300'}
  - {series: 'ringhold_disk_total_bytes{namespace="shop", cluster="orders", pod="still"}', values: '100000000000x300'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskFillsSoon", alertstate="firing"})', eval_time: 40m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdDiskFillsSoon", alertstate="firing"})', eval_time: 4h, exp_samples: [{labels: '{pod="fills"}', value: 1}]}

- name: NO_LEADER is the answer to many operations of one cluster and to few of another
  interval: 30s
  input_series:
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="NO_LEADER"}', values: '0+60x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="NO_LEADER"}', values: '0+6x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="idle", pod="orders-0", verb="put", outcome="ok"}', values: '0+0x60'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdUnavailableAnswers", alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdUnavailableAnswers", alertstate="firing"})', eval_time: 7m, exp_samples: [{labels: '{cluster="many"}', value: 1}]}

- name: INDETERMINATE is the answer to many operations of one cluster and to few of another
  interval: 30s
  input_series:
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="INDETERMINATE"}', values: '0+6x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="INDETERMINATE"}', values: '0+0.5x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="idle", pod="orders-0", verb="put", outcome="ok"}', values: '0+0x60'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdIndeterminate", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdIndeterminate", alertstate="firing"})', eval_time: 12m, exp_samples: [{labels: '{cluster="many"}', value: 1}]}

- name: OVERLOADED is the answer to many operations of one cluster and to few of another
  interval: 30s
  input_series:
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="many", pod="orders-0", verb="put", outcome="OVERLOADED"}', values: '0+60x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="ok"}', values: '0+3000x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="few", pod="orders-0", verb="put", outcome="OVERLOADED"}', values: '0+6x60'}
  - {series: 'ringhold_operation_seconds_count{namespace="shop", cluster="idle", pod="orders-0", verb="put", outcome="ok"}', values: '0+0x60'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdOverloaded", alertstate="firing"})', eval_time: 9m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdOverloaded", alertstate="firing"})', eval_time: 12m, exp_samples: [{labels: '{cluster="many"}', value: 1}]}

- name: one disk syncs slowly, one is slow once in a thousand times
  interval: 30s
  input_series:
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="slow", le="0.01"}', values: '0+95x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="slow", le="0.1"}', values: '0+95x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="slow", le="0.25"}', values: '0+100x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="slow", le="+Inf"}', values: '0+100x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="fast", le="0.01"}', values: '0+999x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="fast", le="0.1"}', values: '0+999x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="fast", le="0.25"}', values: '0+1000x80'}
  - {series: 'ringhold_raft_log_sync_seconds_bucket{namespace="shop", cluster="orders", pod="fast", le="+Inf"}', values: '0+1000x80'}
  promql_expr_test:
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdSyncSlow", alertstate="firing"})', eval_time: 14m, exp_samples: []}
  - {expr: 'count by (pod) (ALERTS{alertname="RingholdSyncSlow", alertstate="firing"})', eval_time: 17m, exp_samples: [{labels: '{pod="slow"}', value: 1}]}

- name: the backup log stands still, goes on, was never shipped, or waits for its first backup
  interval: 1m
  input_series:
  - {series: 'ringhold_backup_archived_timestamp_seconds{namespace="n", cluster="bad"}', values: '60x20'}
  - {series: 'ringhold_backup_archived_timestamp_seconds{namespace="n", cluster="good"}', values: '1+60x20'}
  - {series: 'ringhold_backup_archived_timestamp_seconds{namespace="n", cluster="never"}', values: '0x20'}
  - {series: 'ringhold_backup_archived_timestamp_seconds{namespace="n", cluster="first-backup"}', values: '0.001x11 720+60x8'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdBackupLogBehind", alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdBackupLogBehind", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{cluster="bad"}', value: 1}, {labels: '{cluster="first-backup"}', value: 1}]}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdBackupLogBehind", alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{cluster="bad"}', value: 1}]}

- name: a reader misses changes now, or did long ago
  interval: 1m
  input_series:
  - {series: 'ringhold_history_gone_total{namespace="n", cluster="bad"}', values: '0x5 1x20'}
  - {series: 'ringhold_history_gone_total{namespace="n", cluster="good"}', values: '3x25'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdHistoryGone", alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdHistoryGone", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{cluster="bad"}', value: 1}]}

- name: an AVAILABLE replica has not reached another one for long
  interval: 1m
  input_series:
  - {series: 'ringhold_available_staleness_seconds{namespace="n", cluster="bad"}', values: '0+60x25'}
  - {series: 'ringhold_available_staleness_seconds{namespace="n", cluster="good"}', values: '2x25'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdAvailableStale", alertstate="firing"})', eval_time: 14m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdAvailableStale", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{cluster="bad"}', value: 1}]}

- name: an intent stays, or is ended within seconds
  interval: 1m
  input_series:
  - {series: 'ringhold_transaction_intent_age_seconds{namespace="n", cluster="bad"}', values: '0+60x10'}
  - {series: 'ringhold_transaction_intent_age_seconds{namespace="n", cluster="good"}', values: '3x10'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdIntentOld", alertstate="firing"})', eval_time: 1m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdIntentOld", alertstate="firing"})', eval_time: 5m, exp_samples: [{labels: '{cluster="bad"}', value: 1}]}

- name: one node has a certificate for 13 days, all have one for 30 days, or there is no TLS
  interval: 1m
  input_series:
  - {series: 'ringhold_certificate_expiration_timestamp_seconds{namespace="n", cluster="bad", pod="0"}', values: '1123200x20'}
  - {series: 'ringhold_certificate_expiration_timestamp_seconds{namespace="n", cluster="bad", pod="1"}', values: '2592000x20'}
  - {series: 'ringhold_certificate_expiration_timestamp_seconds{namespace="n", cluster="good"}', values: '2592000x20'}
  - {series: 'ringhold_certificate_expiration_timestamp_seconds{namespace="n", cluster="plain"}', values: 'NaN+0x20'}
  promql_expr_test:
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdCertificateExpiring", alertstate="firing"})', eval_time: 5m, exp_samples: []}
  - {expr: 'count by (cluster) (ALERTS{alertname="RingholdCertificateExpiring", alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{cluster="bad"}', value: 1}]}
