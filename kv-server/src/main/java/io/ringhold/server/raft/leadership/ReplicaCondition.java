package io.ringhold.server.raft.leadership;

import java.util.Locale;

/// What a replica is doing or waiting for. `kv verify` reads these words from the log, to tell why
/// a shard took no writes.
enum ReplicaCondition {
  /// The replica is being opened, has failed, was deleted, or is a copy that has no vote yet.
  CLOSED,
  FOLLOWING,
  /// The replica hears no leader, and no majority of the voters answers its node.
  ISOLATED,
  /// The replica hears no leader, although a majority of the voters answers its node.
  ELECTING,
  /// The replica leads, but no majority has answered its heartbeats lately.
  CONNECTING,
  /// The replica leads, and no majority has confirmed the first entry of its term yet.
  FIRST_COMMIT,
  /// The replica leads, and has entries that no majority confirms.
  COMMITTING,
  /// The replica leads, and applies entries that were committed a while ago.
  REPLAYING,
  /// The replica leads, but refuses writes because it hands the shard over.
  HANDING_OVER,
  /// The replica leads, but requests queue on its node, or its store takes no more writes.
  OVERLOADED,
  /// The replica leads and commits, but writes wait long behind others.
  QUEUEING,
  /// The replica leads and is ready, but no entry was pending or appended since the previous poll.
  IDLE,
  SERVING;

  /// What a leader's log and followers show at one poll.
  ///
  /// @param isAnswered whether a majority has answered its heartbeats lately
  /// @param isReady whether it has applied the first entry of its term
  record Leader(
      long lastIndex,
      long commitIndex,
      long appliedIndex,
      boolean isAnswered,
      boolean isReady,
      boolean isHandingOver,
      boolean isOverloaded,
      boolean areWritesSlow) {}

  /// Derives a leader's condition from two polls in a row. Under load some entry is always in
  /// flight, so an entry counts as waiting only if it was waiting at the earlier poll too.
  static ReplicaCondition of(Leader before, Leader now) {
    if (!now.isAnswered()) {
      return CONNECTING;
    }
    if (now.appliedIndex() < before.commitIndex()) {
      return REPLAYING;
    }
    if (!now.isReady()) {
      return FIRST_COMMIT;
    }
    if (now.commitIndex() == before.commitIndex() && now.commitIndex() < before.lastIndex()) {
      return COMMITTING;
    }
    if (now.isHandingOver()) {
      return HANDING_OVER;
    }
    if (now.isOverloaded()) {
      return OVERLOADED;
    }
    if (now.lastIndex() == before.appliedIndex()) {
      return IDLE;
    }
    return now.areWritesSlow() ? QUEUEING : SERVING;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
