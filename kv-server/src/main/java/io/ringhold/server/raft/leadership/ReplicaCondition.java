package io.ringhold.server.raft.leadership;

import java.util.Locale;

/// What a replica is doing or waiting for. `kv verify` reads these words from the log, to tell why
/// a shard took no writes.
enum ReplicaCondition {
  /// It is being opened, has failed, was deleted, or is a copy that has no vote yet.
  CLOSED,
  FOLLOWING,
  /// It hears no leader, and no majority of the voters answers its node.
  ISOLATED,
  /// It hears no leader, although a majority of the voters answers its node.
  ELECTING,
  /// It leads, but no majority has answered its heartbeats lately.
  CONNECTING,
  /// It leads, and no majority has confirmed the first entry of its term yet.
  FIRST_COMMIT,
  /// It leads, and has entries that no majority confirms.
  COMMITTING,
  /// It leads, and applies entries that were committed a while ago.
  REPLAYING,
  /// It leads, but refuses writes because it hands the shard over.
  HANDING_OVER,
  /// It leads, but requests wait before its node begins to work on them, or its store takes no more
  /// writes.
  OVERLOADED,
  /// It leads and commits, but writes wait long behind others.
  QUEUEING,
  /// It leads and is ready, but no write has reached its log.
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

  /// Under load some entry is always on its way. So an entry counts as waiting only if it was
  /// waiting at the poll before, too.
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
