package io.ringhold.server.cluster;

/// The feature gates for rolling upgrades. A feature is used once all nodes support its level.
///
/// Nodes store the numbers and tell them to each other, so a number never changes. A new feature
/// takes the next one, and raises the level in `ringhold-build.properties`. The features of one
/// release may share a level.
public enum Feature {
  /// Members, placement, moves and keyspaces. Every build understands these.
  CLUSTER_DOCUMENT(1),
  /// A shard remembers a limited amount of answers. Older builds cannot read such log entries.
  LIMITED_ANSWERS(2),
  /// Shard splits. Older builds do not know the log entry that splits a shard.
  SPLITS(3),
  /// Users and roles. Older builds would lose them when they write the document.
  USERS(4),
  /// Older builds would lose the quotas of keyspaces, and do not know the permission to audit.
  QUOTAS_AND_AUDIT(5),
  /// Watch, leases and backup. Older builds cannot read their log entries.
  HISTORY_AND_LEASES(6),
  /// AVAILABLE keyspaces. Older builds would treat them as STRONG ones.
  AVAILABLE_KEYSPACES(7),
  /// Log entries say how certain their time is, and how much time has really passed. Older builds
  /// cannot read them.
  CLOCKS_IN_ENTRIES(8),
  /// Older builds cannot read the log entry of an increment or another edit, and do not tell which
  /// keys of a batch existed.
  EDITS(9),
  /// Older builds cannot read the log entries with which a restore installs tables, or check the
  /// digest of an incremental backup. And they would not delete the keys of a dropped keyspace that
  /// the document has forgotten.
  LARGE_DATA(10),

  /// Older builds cannot read the log entries of transactions, would read past their intents, and
  /// hold no snapshot.
  TRANSACTIONS(11),

  /// Older builds would refuse a cursor that names its cluster as damaged.
  CURSOR_TAGS(12),

  /// Older builds would go back to two moves at once when they write the document.
  AUTOMATIC_MOVE_LIMIT(12),

  /// Older builds neither keep the marks that reveal a disk rollback, nor obey the marker file that
  /// forbids such a disk to vote.
  DISK_MARKS(12),

  /// The values that transactions check count towards what one log entry may read. Older builds
  /// would apply what newer ones refuse.
  COUNTED_CHECKS(12),
  /// A watch or a snapshot of one key or tag uses one shard. Older builds could not go on from its
  /// position or its text.
  SINGLE_SHARD_READS(12),
  /// A shard records the history of only those keyspaces that are watched. Older builds cannot read
  /// the log entry that asks for it.
  KEYSPACE_HISTORY(12),

  /// The anchor's shard commits in one entry, transactions have ranges and any number of edits, and
  /// clients queue for contested keys. Older builds know neither these log entries nor the queues.
  ANCHOR_COMMITS_LAST(12);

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
