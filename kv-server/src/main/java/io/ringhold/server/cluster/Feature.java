package io.ringhold.server.cluster;

/// The feature gates for rolling upgrades. A feature is used once all nodes support its level.
///
/// Nodes store the numbers and tell them to each other, so a number never changes. A new feature
/// takes the next one, and raises the level in `ringhold-build.properties`. The features of one
/// release may share a level.
public enum Feature {
  /// Members, placement, moves and keyspaces. Every build understands these.
  CLUSTER_DOCUMENT(1),
  /// A limit on the write results kept for retries. Older builds cannot read its log entries.
  LIMITED_ANSWERS(2),
  /// Shard splits. Older builds do not know the log entry that splits a shard.
  SPLITS(3),
  /// Users and roles. Older builds would lose them when they write the document.
  USERS(4),
  /// Keyspace quotas and the permission to audit. Older builds would lose or not know them.
  QUOTAS_AND_AUDIT(5),
  /// Watch, leases and backup. Older builds cannot read their log entries.
  HISTORY_AND_LEASES(6),
  /// AVAILABLE keyspaces. Older builds would treat them as STRONG ones.
  AVAILABLE_KEYSPACES(7),
  /// Log entries say how certain their time is, and how much time has really passed. Older builds
  /// cannot read them.
  CLOCKS_IN_ENTRIES(8),
  /// Increments and other edits of a value. Older builds cannot read their log entries, and do not
  /// tell which keys of a batch existed.
  EDITS(9),
  /// Restores that install tables, digests of incremental backups, and removing dropped keyspaces
  /// from the cluster document. Older builds cannot read the log entries of the first two, and
  /// would not delete the keys of a removed keyspace.
  LARGE_DATA(10),

  /// Transactions and snapshots. Older builds cannot read their log entries, would read past their
  /// intents, and hold no snapshot.
  TRANSACTIONS(11),

  /// Cursors name the cluster that they come from. Older builds would refuse them as damaged.
  CURSOR_TAGS(12),

  /// The limit of concurrent moves grows with the cluster. Older builds would reset it to two.
  AUTOMATIC_MOVE_LIMIT(12),

  /// Detection of disks that were rolled back to an older copy. Older builds write no progress
  /// marks, and ignore the file that forbids such a disk to vote.
  DISK_MARKS(12),

  /// The values that a transaction's conditions read count towards the read limit of a log entry.
  /// Older builds would apply transactions that newer ones refuse.
  COUNTED_CHECKS(12),
  /// A watch or a snapshot of one key or tag uses only that key's shard. Older builds could not
  /// resume such a watch from its position, or read from such a snapshot.
  SINGLE_SHARD_READS(12),
  /// A shard records the history of only those keyspaces that are watched. Older builds cannot read
  /// the log entry that asks for it.
  KEYSPACE_HISTORY(12),

  /// The shard that decides a transaction commits in one entry, transactions have ranges and any
  /// number of edits, and clients queue for contested keys. Older builds know none of this.
  ANCHOR_COMMITS_LAST(12),

  /// Shards store the answers to requests with an idempotency key as rows. Older builds cannot read
  /// the log entries that ask for it.
  IDEMPOTENCY_KEYS(13),

  /// One pinned read view serves several snapshots. Older builds would pin it for only one of them.
  SHARED_SNAPSHOTS(13),
  /// The meta group keeps the replaced catalogs. Older builds would change a catalog without that.
  CATALOG_HISTORY(13),
  /// Replicas of AVAILABLE keyspaces list their changes. Older builds forget the keys they remove.
  AVAILABLE_CHANGES(13);

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  public int level() {
    return level;
  }

  public boolean isOnAt(int clusterLevel) {
    return clusterLevel >= level;
  }
}
