# Alerts from the metrics of the operator, for all clusters that it manages. Tests: kv-operator_test.yml.
# A label `cluster` is the name of a KvCluster, `namespace` its namespace.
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
