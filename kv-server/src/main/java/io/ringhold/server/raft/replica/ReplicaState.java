package io.ringhold.server.raft.replica;

import org.jspecify.annotations.Nullable;

/// The lifecycle state of this node's replica of a shard; see [ReplicaTransitions].
public sealed interface ReplicaState {
  /// Counts how often the replica was opened since the node started. What an earlier one says, or
  /// is said of it, is old news.
  int incarnation();

  record Absent(int incarnation) implements ReplicaState {}

  /// Its state is fetched from another node, and then opened for the first time.
  record Copying(int incarnation, long bytesDone, long bytesTotal) implements ReplicaState {}

  /// @param quarantine why it was closed before, or has failed while it was opened
  /// @param failed what comes next when it has failed while it was opened: a group that is starting
  ///   cannot be closed
  record Opening(int incarnation, @Nullable String quarantine, @Nullable Closing failed)
      implements ReplicaState {}

  record Open(int incarnation) implements ReplicaState {}

  /// It serves nothing, for a reason.
  sealed interface Closed extends ReplicaState {
    String problem();
  }

  /// Its Raft group and its store are being closed.
  record Closing(int incarnation, String problem, Then then) implements Closed {}

  /// What comes when a replica is closed.
  enum Then {
    STAY_CLOSED,
    MEND,
    MEND_LATER,
    OPEN_AGAIN,
    INSTALL
  }

  /// Closed after a failure; waits until the disk has room, and is then opened again.
  record Failed(int incarnation, String problem) implements Closed {}

  /// Its Raft group did not close, and still holds its files.
  record Stuck(int incarnation, String problem) implements Closed {}

  /// To be made anew from the others: it could not be opened, or fails again and again.
  record Damaged(int incarnation, String problem) implements Closed {}

  record Dropping(int incarnation) implements ReplicaState {}

  /// Why the node does not serve the shard though it should; null when it does, or need not.
  default @Nullable String quarantine() {
    return switch (this) {
      case Absent _, Copying _, Open _, Dropping _ -> null;
      case Opening(_, var quarantine, _) -> quarantine;
      case Closing(_, var problem, var then) -> then == Then.INSTALL ? null : problem;
      case Closed closed -> closed.problem();
    };
  }

  /// Why an incarnation has stopped for good; null while it serves, or is being opened.
  default @Nullable String problemOf(int which) {
    if (which != incarnation()) {
      return "it was opened again";
    }
    return switch (this) {
      case Copying _, Open _ -> null;
      case Opening(_, _, var failed) -> failed == null ? null : failed.problem();
      case Closed closed -> closed.problem();
      case Absent _, Dropping _ -> "dropped";
    };
  }
}
