package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.replica.ReplicaState.Absent;
import io.ringhold.server.raft.replica.ReplicaState.Closing;
import io.ringhold.server.raft.replica.ReplicaState.Copying;
import io.ringhold.server.raft.replica.ReplicaState.Damaged;
import io.ringhold.server.raft.replica.ReplicaState.Dropping;
import io.ringhold.server.raft.replica.ReplicaState.Failed;
import io.ringhold.server.raft.replica.ReplicaState.Open;
import io.ringhold.server.raft.replica.ReplicaState.Opening;
import io.ringhold.server.raft.replica.ReplicaState.Stuck;
import io.ringhold.server.raft.replica.ReplicaState.Then;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The pure function from a [ReplicaState] and an event to the next state and the work to do.
///
/// At most one piece of work is pending: the next is requested when the previous one has ended. An
/// event that does not apply to the current state is ignored.
final class ReplicaTransitions {
  private static final Duration ONE_FAILURE_IN = Duration.ofHours(1);

  private ReplicaTransitions() {}

  /// The slow steps that a transition can request.
  enum Work {
    OPEN,
    CLOSE,
    /// Waits until the disk has room. A full disk is not damage, but may need an operator.
    AWAIT_ROOM,
    /// Waits before a retry, because a disk error may be temporary.
    PAUSE,
    /// Rewrites and syncs the log's readable entries, because retrying a failed fsync is not safe.
    REWRITE_LOG,
    /// Replaces the replica's state with a newer one.
    INSTALL,
    DELETE
  }

  sealed interface Event {
    /// The node starts, and has held the replica before.
    record Open() implements Event {}

    record Copy() implements Event {}

    record Copied(long bytesDone, long bytesTotal) implements Event {}

    record Fetched() implements Event {}

    /// The replica's log or store has failed.
    ///
    /// @param sinceLast the time since its previous failure that was not damage
    record Fails(int incarnation, String problem, boolean damage, Duration sinceLast)
        implements Event {}

    /// Ratis has closed the group, because the replica is no voter and hears no leader.
    record Voteless(int incarnation) implements Event {}

    /// The leader's log does not reach back to the replica, and a newer state was fetched.
    record Outdated(int incarnation) implements Event {}

    record Room(int incarnation) implements Event {}

    /// The pause before a damaged replica is retried has ended.
    record Retry(int incarnation) implements Event {}

    record Drop() implements Event {}

    record Done(Work work) implements Event {}

    /// @param damage whether the files are damaged, so that another try is in vain
    record Broke(Work work, String why, boolean damage) implements Event {}

    /// The copying or opening of the replica has ended early, as after an interrupt.
    record Stopped() implements Event {}
  }

  /// @param work null if there is nothing to do, or other work is still running
  record Next(ReplicaState state, @Nullable Work work) {}

  static Next after(ReplicaState now, Event event) {
    Next next =
        switch (now) {
          case Absent(var n) -> absent(n, event);
          case Copying copying -> copying(copying, event);
          case Opening opening -> opening(opening, event);
          case Open(var n) -> open(n, event);
          case Closing closing -> closing(closing, event);
          case Failed failed -> failed(failed, event);
          case Stuck(var n, _) -> event instanceof Event.Drop ? dropping(n) : null;
          case Damaged damaged -> damaged(damaged, event);
          case Dropping(var n) -> dropping(n, event);
        };
    return next == null ? new Next(now, null) : next;
  }

  private static @Nullable Next absent(int n, Event event) {
    return switch (event) {
      case Event.Open() -> new Next(new Opening(n + 1, null, null), Work.OPEN);
      case Event.Copy() -> new Next(new Copying(n + 1, 0, 0), null);
      case Event.Drop() -> dropping(n);
      case Event _ -> null;
    };
  }

  /// The transitions from `Copying`. If the opening fails, the next try reuses the fetched state.
  private static @Nullable Next copying(Copying now, Event event) {
    int n = now.incarnation();
    return switch (event) {
      case Event.Copied(var done, var total) -> new Next(new Copying(n, done, total), null);
      case Event.Fetched() -> new Next(now, Work.OPEN);
      case Event.Done _ -> new Next(new Open(n), null);
      case Event.Broke(var work, var why, _) when work == Work.CLOSE -> stuck(n, why);
      case Event.Broke _, Event.Stopped() -> new Next(new Absent(n), null);
      case Event.Fails fails when fails.incarnation() == n -> failedWhileOpened(fails);
      case Event.Drop() -> new Next(new Dropping(n), null);
      case Event _ -> null;
    };
  }

  private static Next failedWhileOpened(Event.Fails fails) {
    return new Next(new Opening(fails.incarnation(), fails.problem(), closingAfter(fails)), null);
  }

  private static @Nullable Next opening(Opening now, Event event) {
    int n = now.incarnation();
    Closing failed = now.failed();
    return switch (event) {
      case Event.Done(var work) when work != Work.OPEN -> new Next(now, Work.OPEN);
      case Event.Done _ ->
          failed == null ? new Next(new Open(n), null) : new Next(failed, Work.CLOSE);
      case Event.Broke(var work, var why, _) when work == Work.CLOSE -> stuck(n, why);
      case Event.Broke(_, var why, var damage) ->
          new Next(new Damaged(n, why), damage ? null : Work.PAUSE);
      case Event.Stopped() -> new Next(new Absent(n), null);
      case Event.Fails fails when fails.incarnation() == n && failed == null ->
          failedWhileOpened(fails);
      case Event.Drop() -> new Next(new Dropping(n), null);
      case Event _ -> null;
    };
  }

  /// The transitions from `Open`. A failure from an earlier opening than `n` is ignored, because a
  /// read that began before the replica was replaced may fail after that.
  private static @Nullable Next open(int n, Event event) {
    return switch (event) {
      case Event.Fails fails when fails.incarnation() == n ->
          new Next(closingAfter(fails), Work.CLOSE);
      // Once reopened, it waits to be dropped, or for the next leader to make it a voter.
      case Event.Voteless(var which) when which == n ->
          new Next(new Closing(n, "it has no vote in its shard", Then.OPEN_AGAIN), Work.CLOSE);
      case Event.Outdated(var which) when which == n ->
          new Next(new Closing(n, "opens again on a newer state", Then.INSTALL), Work.CLOSE);
      case Event.Drop() -> dropping(n);
      case Event _ -> null;
    };
  }

  /// Returns the state after a failure. The replica closes at once, so that it neither votes nor
  /// acknowledges another entry. With corrupt files it stays closed; otherwise it is reopened.
  ///
  /// A second failure within an hour probably means a bad disk, so the replica is to be rebuilt. It
  /// is still reopened after a pause: rebuilding takes a majority, which may need this replica.
  private static Closing closingAfter(Event.Fails fails) {
    Then then =
        fails.damage()
            ? Then.STAY_CLOSED
            : fails.sinceLast().compareTo(ONE_FAILURE_IN) > 0 ? Then.REPAIR : Then.REPAIR_LATER;
    return new Closing(fails.incarnation(), fails.problem(), then);
  }

  private static @Nullable Next closing(Closing now, Event event) {
    int n = now.incarnation();
    String problem = now.problem();
    return switch (event) {
      case Event.Done _ ->
          switch (now.then()) {
            case STAY_CLOSED -> new Next(new Damaged(n, problem), null);
            case REPAIR_LATER -> new Next(new Damaged(n, problem), Work.PAUSE);
            case REPAIR -> new Next(new Failed(n, problem), Work.AWAIT_ROOM);
            case OPEN_AGAIN -> new Next(new Opening(n + 1, problem, null), Work.OPEN);
            case INSTALL -> new Next(new Opening(n + 1, null, null), Work.INSTALL);
          };
      case Event.Broke(_, var why, _) -> stuck(n, why);
      case Event.Drop() -> new Next(new Dropping(n), null);
      case Event _ -> null;
    };
  }

  private static Next stuck(int n, String why) {
    return new Next(new Stuck(n, why + "; it opens again when the node restarts"), null);
  }

  private static @Nullable Next failed(Failed now, Event event) {
    int n = now.incarnation();
    return switch (event) {
      case Event.Room(var which) when which == n ->
          new Next(new Opening(n + 1, now.problem(), null), Work.REWRITE_LOG);
      // A failed replica can be dropped, so that moving shards off a full disk makes room.
      case Event.Drop() -> dropping(n);
      case Event _ -> null;
    };
  }

  private static @Nullable Next damaged(Damaged now, Event event) {
    int n = now.incarnation();
    return switch (event) {
      case Event.Open() -> new Next(new Opening(n + 1, now.problem(), null), Work.OPEN);
      case Event.Copy() -> new Next(new Copying(n + 1, 0, 0), null);
      case Event.Retry(var which) when which == n ->
          new Next(new Closing(n, now.problem(), Then.REPAIR), Work.CLOSE);
      case Event.Drop() -> dropping(n);
      case Event _ -> null;
    };
  }

  private static Next dropping(int n) {
    return new Next(new Dropping(n), Work.CLOSE);
  }

  /// The transitions from `Dropping`. The replica is always closed before it is deleted. If either
  /// step fails, it counts as damaged and has to be dropped again.
  private static @Nullable Next dropping(int n, Event event) {
    return switch (event) {
      case Event.Done(var work) when work == Work.DELETE -> new Next(new Absent(n), null);
      case Event.Done(var work) when work == Work.CLOSE -> new Next(new Dropping(n), Work.DELETE);
      case Event.Broke(var work, var why, _) when work == Work.CLOSE || work == Work.DELETE ->
          new Next(new Damaged(n, why), null);
      case Event.Done _, Event.Broke _, Event.Fetched(), Event.Stopped() -> dropping(n);
      case Event _ -> null;
    };
  }
}
