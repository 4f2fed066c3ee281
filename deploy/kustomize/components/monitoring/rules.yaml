# Written by `make manifests`; do not change it here.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: kv-operator
  namespace: ringhold-system
spec:
  groups:
  - name: kv-operator
    rules:
    - alert: RingholdClusterUnavailable
      expr: max by (namespace, cluster) (ringhold_operator_cluster_level) == 2
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: a shard takes no writes"
        description: >-
          A shard has had no majority of its replicas for 2 minutes. Its keys cannot be read or written. No acknowledged
          write is lost. `kv health` names the shard and the nodes that must come back. Bring them back, and delete no
          volume.
        runbook: docs/operations.md#ringholdclusterunavailable
    - alert: RingholdUnderReplicated
      expr: max by (namespace, cluster) (ringhold_operator_cluster_level) == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: one more failure would stop a shard"
        description: >-
          A shard has had too few working replicas for 10 minutes. All data can still be read and written. The operator
          replaces lost disks after spec.failover.afterSeconds. `kubectl get kvc` says what it does or waits for.
        runbook: docs/operations.md#ringholdunderreplicated
    - alert: RingholdZoneAtRisk
      expr: max by (namespace, cluster) (ringhold_operator_zone_at_risk) == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: the members are in too few zones"
        description: >-
          For 30 minutes one zone has had the majority of a shard, or a member has waited for another zone. No data is
          lost, but the failure of one zone would stop the shard. The condition ZoneAtRisk of the KvCluster names the
          members, and says what to do.
        runbook: docs/operations.md#ringholdzoneatrisk
    - alert: RingholdClusterUnknown
      expr: max by (namespace, cluster) (ringhold_operator_cluster_level) == 3
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: the operator cannot get the state of the cluster"
        description: >-
          No node has answered the operator for 15 minutes. Either the nodes are down, or the meta group has no majority,
          or a network policy blocks the operator. The operator deletes nothing in this state. Run `kv health` to ask the
          cluster yourself.
        runbook: docs/operations.md#ringholdclusterunknown
    - alert: RingholdOperationStuck
      expr: max by (namespace, cluster, type) (ringhold_operator_operation_seconds{type!~"Paused|Hibernated|Blocked|Unknown"}) > 3600
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $labels.type }} has been running for {{ $value | humanizeDuration }}"
        description: >-
          This operation has been running for more than an hour. It waits for something, and other operations wait for it.
          You can safely leave it running. status.operation in `kubectl get kvc -o yaml` says what it waits for. `kv
          moves` shows how many bytes are left to copy.
        runbook: docs/operations.md#ringholdoperationstuck
    - alert: RingholdBlocked
      expr: max by (namespace, cluster) (ringhold_operator_operation_seconds{type="Blocked"}) > 300
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.cluster }}: the operator needs your decision"
        description: >-
          The operator has done nothing for 5 minutes, because the next step could lose data or stop a shard, or is
          impossible here. The message in `kubectl get kvc` says what you have to do.
        runbook: docs/operations.md#ringholdblocked
    - alert: KvOperatorDown
      expr: absent(up{job="kv-operator"} == 1)
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "No operator of Ringhold clusters has been running for 10 minutes"
        description: >-
          The clusters work without the operator, and no data is at risk. But nothing is scaled, upgraded or replaced, so
          a second failure can stop a shard. A disruption budget that it has closed stays closed, and blocks drains. Check
          the Deployment kv-operator and the log of its last pod.
        runbook: docs/operations.md#kvoperatordown
    - alert: KvOperatorReconcileErrors
      expr: sum by (job) (rate(ringhold_operator_reconcile_errors_total[10m])) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "The operator has been failing to reconcile for 30 minutes"
        description: >-
          At least one cluster does not get what its spec asks for. Its data is not affected. The operator's log and the
          condition Degraded of the KvCluster name the cause: a missing permission, an error of the API server, or a
          defect of the operator.
        runbook: docs/operations.md#kvoperatorreconcileerrors
    - alert: KvOperatorRefused
      expr: sum by (job, reason) (rate(ringhold_operator_refusals_total{reason!="EPOCH_OLD"}[10m])) > 0
      for: 1h
      labels: {severity: info}
      annotations:
        summary: "A cluster has been refusing the operator's requests for an hour: {{ $labels.reason }}"
        description: >-
          A cluster refuses changes that would endanger its data or stop a shard. The operator tries again until they are
          safe. Nothing is at risk. The message in `kubectl get kvc` and the events of the KvCluster say what has to
          change first.
        runbook: docs/operations.md#kvoperatorrefused
    - alert: RingholdBackupOld
      expr: time() - max by (namespace, schedule) (ringhold_operator_last_backup_timestamp_seconds) > 26 * 3600
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.schedule }}: no backup has succeeded for 26 hours"
        description: >-
          The cluster is not affected. But if it is lost now, a restore starts from an old backup, or there is none.
          `kubectl get kvbackupschedules` says where the log of the job is.
        runbook: docs/operations.md#ringholdbackupold
    - alert: RingholdRestoreUnverified
      expr: time() - max by (namespace, schedule) (ringhold_operator_last_verified_restore_timestamp_seconds) > 26 * 3600
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.schedule }}: no test restore has succeeded for 26 hours"
        description: >-
          The cluster is not affected, but its backups may be useless. An object may be missing or damaged, the log may
          have a gap, or the pod may lack disk space.
        runbook: docs/operations.md#ringholdrestoreunverified
    - alert: RingholdBackupLogStopped
      expr: >-
        max by (namespace, cluster, schedule) (ringhold_operator_backup_follow_available) == 0
        or (max by (namespace, cluster, schedule) (ringhold_operator_backup_follow_available) == 1
        and on (namespace, cluster) max by (namespace, cluster) (ringhold_backup_archived_timestamp_seconds) == 0)
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.namespace }}/{{ $labels.schedule }}: the newest changes of {{ $labels.cluster }} cannot be restored"
        description: >-
          If the cluster is lost now, these changes are lost too. The pod of `kv backup follow` does not run, cannot upload,
          or is making a backup because its log continues none. `kubectl get kvbackupschedules` says which.
        runbook: docs/operations.md#ringholdbackuplogstopped
    - alert: KvOperatorNamespaceUnwatched
      expr: max by (namespace) (ringhold_operator_namespace_watched) == 0
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "The operator cannot watch the namespace {{ $labels.namespace }}"
        description: >-
          Clusters in this namespace keep their data, but nothing repairs them or renews their certificates. Other
          namespaces are not affected. Give the operator its Role there again, or remove the namespace from watchNamespaces.
        runbook: docs/operations.md#kvoperatornamespaceunwatched
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ringhold
  namespace: ringhold-system
spec:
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
