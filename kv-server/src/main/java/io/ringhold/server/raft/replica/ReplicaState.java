package io.ringhold.server.raft.replica;

import org.jspecify.annotations.Nullable;

/// The lifecycle state of this node's replica of a shard; see [ReplicaTransitions].
public sealed interface ReplicaState {
  /// The number of the replica's latest opening or copy attempt since the node started. Events that
  /// name an earlier number are ignored.
  int incarnation();

  record Absent(int incarnation) implements ReplicaState {}

  /// The replica's state is being fetched from another node, and is then opened for the first time.
  record Copying(int incarnation, long bytesDone, long bytesTotal) implements ReplicaState {}

  /// @param quarantine why the replica was closed before, or why it has failed during this opening
  /// @param failed the next state if it has failed meanwhile, as a starting group cannot be closed
  record Opening(int incarnation, @Nullable String quarantine, @Nullable Closing failed)
      implements ReplicaState {}

  record Open(int incarnation) implements ReplicaState {}

  /// A state in which the replica serves nothing. `problem` says why.
  sealed interface Closed extends ReplicaState {
    String problem();
  }

  /// The replica's Raft group and its store are being closed.
  record Closing(int incarnation, String problem, Then then) implements Closed {}

  /// What happens to a replica after it has closed.
  enum Then {
    STAY_CLOSED,
    REPAIR,
    REPAIR_LATER,
    OPEN_AGAIN,
    INSTALL
  }

  /// The replica was closed after a failure. It is opened again when the disk has room.
  record Failed(int incarnation, String problem) implements Closed {}

  /// The replica's Raft group did not close, and still holds its files.
  record Stuck(int incarnation, String problem) implements Closed {}

  /// The replica could not be opened or keeps failing, so it has to be rebuilt from the others.
  record Damaged(int incarnation, String problem) implements Closed {}

  record Dropping(int incarnation) implements ReplicaState {}

  /// Returns why the node does not serve a shard that it should serve, or null if nothing is wrong.
  default @Nullable String quarantine() {
    return switch (this) {
      case Absent _, Copying _, Open _, Dropping _ -> null;
      case Opening(_, var quarantine, _) -> quarantine;
      case Closing(_, var problem, var then) -> then == Then.INSTALL ? null : problem;
      case Closed closed -> closed.problem();
    };
  }

  /// Returns why the replica's opening number `which` has stopped for good, or null if it has not.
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
