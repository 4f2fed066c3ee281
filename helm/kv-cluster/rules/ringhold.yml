# Alerts from the metrics of the nodes, for all clusters. Tests: ringhold_test.yml.
# Labels that scraping sets: namespace, pod, cluster (the KvCluster's name: the pod's label app.kubernetes.io/instance), job="ringhold".
# Every selector contains cluster!="". The chart replaces it by the name of its cluster.
groups:
- name: ringhold-availability
  rules:
  - alert: RingholdQuorumLost
    expr: max by (namespace, cluster, shard) (ringhold_raft_leading{cluster!=""}) == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: shard {{ $labels.shard }} has had no leader for a minute"
      description: >-
        A majority of the shard's replicas is down or cut off. Its keys cannot be read or written. If the shard is
        `meta`, clients notice nothing, but the cluster cannot be changed. No acknowledged write is lost as long as no
        volume is deleted. `kv health` names the nodes that must come back.
      runbook: docs/operations.md#ringholdquorumlost
  - alert: RingholdMemberDown
    expr: up{job="ringhold", cluster!=""} == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }} has not answered for 5 minutes"
      description: >-
        The other replicas of its shards serve the requests. With three replicas, one more failure can stop a shard.
        Nothing is lost. Find out why the pod does not run: `kubectl describe pod`, `kubectl logs -p`. If its volume is
        lost for good, the operator replaces it.
      runbook: docs/operations.md#ringholdmemberdown
  - alert: RingholdMemberCutOff
    expr: >-
      count by (namespace, cluster, pod) (
      ringhold_raft_leader_known{cluster!=""} == 0
      and on (namespace, cluster, shard) max by (namespace, cluster, shard) (ringhold_raft_leading{cluster!=""}) == 1) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }} hears nothing from the leaders of {{ $value }} shards"
      description: >-
        These shards have leaders, but the replicas on this node do not hear them. Either the network between the nodes
        is broken, or the node was removed from the cluster. Its replicas do not count for the majority. Check port 7500
        between the pods, and `kv nodes`.
      runbook: docs/operations.md#ringholdmembercutoff
  - alert: RingholdReplicaLagging
    # Nodes of earlier releases report only their entries.
    expr: >-
      count by (namespace, cluster, pod) (
      ringhold_raft_behind{cluster!=""} == 1 or ringhold_raft_lag_entries{cluster!=""} > 4096)
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: {{ $value }} replicas do not catch up"
      description: >-
        The node does not catch up, so it is not ready and cannot take over when a leader fails. Nothing is lost.
        Compare its disk and CPU with those of the other nodes. `kv health` shows how far it is behind, or how far its copy is.
      runbook: docs/operations.md#ringholdreplicalagging
  - alert: RingholdLeaderFlapping
    expr: max by (namespace, cluster, shard) (changes(ringhold_raft_term{cluster!=""}[15m])) > 6
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: shard {{ $labels.shard }} has had {{ $value }} elections in 15 minutes"
      description: >-
        Each election stops the shard for a second or two, and some writes end as INDETERMINATE. No acknowledged write
        is lost. Likely causes are slow disks (see RingholdSyncSlow), a bad network between the pods, CPU throttling, or
        long pauses of the JVM.
      runbook: docs/operations.md#ringholdleaderflapping
- name: ringhold-replicas
  rules:
  - alert: RingholdQuarantined
    expr: max by (namespace, cluster, pod) (ringhold_node_quarantined{cluster!=""}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: {{ $value }} replicas are out of service"
      description: >-
        These replicas were damaged when the node started, or have failed since. The other replicas serve the requests,
        but the shards can survive one failure less. The log of the node says why. The node rebuilds damaged replicas by
        itself.
      runbook: docs/operations.md#ringholdquarantined
  - alert: RingholdDamaged
    expr: max by (namespace, cluster, pod) (ringhold_node_damaged{cluster!=""}) > 0
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: {{ $value }} damaged replicas were not rebuilt"
      description: >-
        The disk returned other bytes than were written. The replicas should have been rebuilt from the other nodes
        within minutes, but were not. Do not restart other nodes now. Replace the disk with `spec.replaceDisks` of the
        KvCluster, or with `kv node replace`.
      runbook: docs/operations.md#ringholddamaged
  - alert: RingholdClockWrong
    expr: max by (namespace, cluster, pod) (abs(ringhold_node_clock_ahead_seconds{cluster!=""})) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: the clock is {{ $value }} s off"
      description: >-
        The node uses the clocks of the other nodes, so nothing is wrong yet. If a second clock goes wrong, values can
        expire too early, or writes are refused with CLOCK_AHEAD. Set the clock of the pod's machine, and check its time
        service.
      runbook: docs/operations.md#ringholdclockwrong
  - alert: RingholdStorageFailures
    expr: sum by (namespace, cluster, pod) (increase(ringhold_storage_failures_total{cluster!=""}[15m])) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: flushes or compactions have failed"
      description: >-
        The node could not write a table. If the disk is full, it tries again. After any other error it closes its
        replica of the shard, and the other replicas serve the requests. Nothing is lost, because the data is still in
        the log. Check the disk and the log of the node.
      runbook: docs/operations.md#ringholdstoragefailures
- name: ringhold-disk
  rules:
  - alert: RingholdDiskLow
    expr: >-
      max by (namespace, cluster, pod) (ringhold_disk_level{cluster!=""}) == 1
      or min by (namespace, cluster, pod) (ringhold_disk_free_bytes{cluster!=""} / ringhold_disk_total_bytes{cluster!=""}) < 0.15
      unless max by (namespace, cluster, pod) (ringhold_disk_level{cluster!=""}) == 2
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: the data disk is nearly full"
      description: >-
        Less than 15 % or less than 1 GiB is free. Everything still works. Below its reserve, 256 MiB by default, the node refuses new data.
        Increase spec.storage.size if the storage class allows it, add nodes (spec.replicas), or delete data.
      runbook: docs/operations.md#ringholddisklow
  - alert: RingholdDiskCritical
    expr: max by (namespace, cluster, pod) (ringhold_disk_level{cluster!=""}) == 2
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: the data disk is full, and the node refuses new data"
      description: >-
        The node refuses new data with DISK_FULL and passes its leaderships to other nodes. Reads and deletes work, and nothing is
        lost. Writes work again as soon as there is space: enlarge the volume, add nodes, or delete data.
      runbook: docs/operations.md#ringholddiskcritical
  - alert: RingholdDiskFillsSoon
    expr: >-
      min by (namespace, cluster, pod) (predict_linear(ringhold_disk_free_bytes{cluster!=""}[6h], 86400)) < 0
      and min by (namespace, cluster, pod) (ringhold_disk_free_bytes{cluster!=""} / ringhold_disk_total_bytes{cluster!=""}) < 0.4
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: the data disk will be full within a day"
      description: >-
        The disk has been filling so fast for 6 hours that it will be full in 24 hours. Nothing is wrong yet. Increase
        spec.storage.size if the storage class allows it, add nodes, or delete data.
      runbook: docs/operations.md#ringholddiskfillssoon
- name: ringhold-requests
  rules:
  - alert: RingholdUnavailableAnswers
    expr: >-
      sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!="", outcome=~"NO_LEADER|NOT_READY|SHARD_UNAVAILABLE|META_UNAVAILABLE|DISK_FULL"}[5m]))
      / sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!=""}[5m])) > 0.01
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value | humanizePercentage }} of all operations fail because a shard is unavailable"
      description: >-
        These operations were not applied, and clients try them again. The reason is a shard without a leader or a full
        disk. RingholdQuorumLost and RingholdDiskCritical say which one it is. `kv health` says what to do.
      runbook: docs/operations.md#ringholdunavailableanswers
  - alert: RingholdIndeterminate
    expr: >-
      sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!="", outcome="INDETERMINATE"}[5m]))
      / sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!=""}[5m])) > 0.001
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value | humanizePercentage }} of all operations end with an unknown result"
      description: >-
        These writes may or may not have been applied. A client that uses request ids can safely send them again; others
        must read the keys. A few such writes are normal when a leader fails. For 10 minutes they mean repeated
        elections or nodes that do not answer.
      runbook: docs/operations.md#ringholdindeterminate
  - alert: RingholdOverloaded
    expr: >-
      sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!="", outcome="OVERLOADED"}[5m]))
      / sum by (namespace, cluster) (rate(ringhold_operation_seconds_count{cluster!=""}[5m])) > 0.01
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value | humanizePercentage }} of all operations are refused as OVERLOADED"
      description: >-
        Writes arrive faster than the nodes can replicate or compact them. The refused writes were not applied, and
        clients try them again. If one shard gets far more writes than the others, spread its keys: a {tag} in the keys
        puts them into one shard. If all shards are affected, use faster disks, add nodes, or write less.
      runbook: docs/operations.md#ringholdoverloaded
  - alert: RingholdSyncSlow
    expr: >-
      histogram_quantile(0.99, sum by (namespace, cluster, pod, le) (rate(ringhold_raft_log_sync_seconds_bucket{cluster!=""}[5m]))) > 0.1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }}: 1 % of all fsyncs take longer than {{ $value | humanizeDuration }}"
      description: >-
        Every write waits for the disks of a majority. One slow disk delays the writes that its node leads; two slow
        disks delay all writes. Nothing is lost. Either another program uses the same disk, or the volume is throttled,
        or the disk is failing. Replace a failing disk with spec.replaceDisks.
      runbook: docs/operations.md#ringholdsyncslow
  - alert: RingholdBackupLogBehind
    expr: time() - max by (namespace, cluster) (ringhold_backup_archived_timestamp_seconds{cluster!=""} > 0) > 120
    for: 3m
    labels: {severity: warning}
    annotations:
      # While `kv backup follow` knows no moment that can be restored, it reports one in 1970.
      summary: >-
        {{ $labels.namespace }}/{{ $labels.cluster }}: {{ if lt $value 1e9 }}the changes of the last {{ $value | humanizeDuration }}{{ else }}the
        newest changes{{ end }} cannot be restored
      description: >-
        If the cluster is lost now, these changes are lost too. Either `kv backup follow` cannot upload, or its log continues
        no backup. Then it makes one, and the alert ends with that backup.
      runbook: docs/operations.md#ringholdbackuplogbehind
  - alert: RingholdHistoryGone
    expr: sum by (namespace, cluster) (increase(ringhold_history_gone_total{cluster!=""}[30m])) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: a watcher or the backup log has missed changes"
      description: >-
        A reader was further behind than the shards keep their history. The data is intact. A watcher has to read its
        keys again. `kv backup follow` makes a new backup, and the moments in the gap cannot be restored.
      runbook: docs/operations.md#ringholdhistorygone
  - alert: RingholdAvailableStale
    expr: max by (namespace, cluster) (ringhold_available_staleness_seconds{cluster!=""}) > 900
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: replicas of an AVAILABLE keyspace do not heal"
      description: >-
        A replica has not compared itself with all others for 15 minutes. Nothing is lost, but some writes may have fewer
        copies than they should. `kv info` shows which node is down.
      runbook: docs/operations.md#ringholdavailablestale
  - alert: RingholdIntentOld
    expr: max by (namespace, cluster) (ringhold_transaction_intent_age_seconds{cluster!=""}) > 30
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: a transaction has held a key for {{ $value | humanizeDuration }}"
      description: >-
        Requests for its keys fail with LOCKED. Nothing is lost: the transaction is applied whole or not at all. The
        nodes end it by themselves as soon as the shard that decides it answers. `kv health` shows which shard does not.
      runbook: docs/operations.md#ringholdintentold
  - alert: RingholdCertificateExpiring
    expr: min by (namespace, cluster) (ringhold_certificate_expiration_timestamp_seconds{cluster!=""}) - time() < 14 * 86400
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: a certificate expires in {{ $value | humanizeDuration }}"
      description: >-
        The certificate of a node, or its CA, has not been renewed. When it expires, clients and nodes can no longer
        connect, and the node cannot start. No data is lost.
      runbook: docs/operations.md#ringholdcertificateexpiring
