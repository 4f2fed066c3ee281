package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Observed;
import io.ringhold.server.cluster.RebuildPlanner;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.SourceChoice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Takes the next step of each open replica move, and records its progress in the cluster document.
record MoveExecutor(
    MetaGroup meta,
    ControlPlaneClient peerCalls,
    VoterReconciler voters,
    ReplicaStatusProber prober,
    CatchUpTimeouts catchUps,
    Duration silenceTimeout,
    WaitReasonLog waits,
    InstantSource clock,
    ClusterController.Seam seam) {
  private static final Logger LOG = System.getLogger(ClusterController.class.getName());

  void advance(ClusterState state) throws InterruptedException {
    Set<String> silent = silentTargets(state);
    List<Move> due = NextMoveStep.dueMoves(state, silent);
    for (Move move : state.moves().open()) {
      if (!due.contains(move)
          && NextMoveStep.of(state, move, observe(state, move), silent, clock.millis())
              instanceof NextMoveStep.Wait(var note)) {
        waits.note(nameOf(move), note);
      }
    }
    for (Move move : due) {
      // One free slot makes all planned moves due. Once it is taken, the others need no call.
      if (!move.isRunning()
          && NextMoveStep.of(meta.own().orElse(state), move, observe(state, move), silent, 0)
              instanceof NextMoveStep.Wait(var note)) {
        waits.note(nameOf(move), note);
        continue;
      }
      if (meta.confirmed(Deadline.in(ClusterController.TIMEOUT))
          instanceof MetaGroup.Result.Done(var now)) {
        now.moves().open().stream()
            .filter(m -> m.id() == move.id())
            // Skip a move that has just become a rebuild: `silent` was not computed for it.
            .filter(m -> RebuildPlanner.goesElsewhere(m) == RebuildPlanner.goesElsewhere(move))
            .findFirst()
            .ifPresent(m -> step(now, m, silent));
      }
    }
  }

  /// Probes the targets of running moves, and the disks whose damaged replica is rebuilt elsewhere.
  /// Returns those that do not answer; a rebuild's target only once it has been silent for long.
  private Set<String> silentTargets(ClusterState state) {
    Set<String> targets = new HashSet<>();
    for (Move move : state.moves().open()) {
      Stream.concat(
              Stream.ofNullable(move.brings() ? move.to() : null),
              Stream.ofNullable(RebuildPlanner.goesElsewhere(move) ? move.from() : null))
          .forEach(store -> {
            targets.add(store);
            state.member(store).ifPresent(at -> prober.probeAsync(at, move.shard(), state.epoch()));
          });
    }
    Set<String> silent = new HashSet<>(prober.among(targets));
    // A rebuild gives up a silent disk for good, so one missed answer or a restart must not count.
    for (Move move : state.moves().open()) {
      if (move.to() instanceof String to
          && RebuildPlanner.goesElsewhere(move)
          && !prober.hasLasted(to, silenceTimeout.plus(patience(state, to, move.shard())))) {
        silent.remove(to);
      }
    }
    return silent;
  }

  /// Returns the extra time that an unresponsive target disk gets. It grows with the bytes copied.
  private Duration patience(ClusterState state, String store, int shard) {
    return SourceChoice.patience(
        prober.bytesCopied(store, shard), state.moves().bytesPerSecond(), false);
  }

  private void step(ClusterState state, Move move, Set<String> silent) {
    Observed observed = observe(state, move);
    // Do not wait for a request to a former leader: it may never be answered.
    if (observed.group() instanceof Group.Led led
        && voters.isChanging(move.shard(), led.leader())) {
      return;
    }
    NextMoveStep next = NextMoveStep.of(state, move, observed, silent, clock.millis());
    seam.before(next);
    switch (next) {
      case NextMoveStep.Wait(var note) -> waits.note(nameOf(move), note);
      case NextMoveStep.Write(var changed) -> record(state, move, changed);
      case NextMoveStep.PassLeadership pass -> {
        waits.note(nameOf(move), "the replica that goes leads the shard; another one takes over");
        voters.passLeadership(state, pass);
      }
      case NextMoveStep.Swap swap -> {
        waits.note(
            nameOf(move),
            swap.after().equals(swap.before())
                ? "the shard's leader records the move's epoch, as soon as no replica is joining"
                : "the new replica catches up and takes the old one's vote");
        voters.swapAsync(state, swap, problem -> waits.note(nameOf(move), problem));
      }
    }
    seam.after(next);
  }

  private void record(ClusterState state, Move move, ClusterState changed) {
    try {
      if (meta.replace(state, changed)) {
        LOG.log(Level.INFO, "{0}", describe(changed, move.id()));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static String describe(ClusterState state, long id) {
    return Stream.concat(state.moves().open().stream(), state.moves().ended().stream())
        .filter(move -> move.id() == id)
        .findFirst()
        .map(move ->
            "move=%d shard=%d from=%s to=%s phase=%s epoch=%d"
                .formatted(
                    id,
                    move.shard(),
                    move.from() == null ? "-" : state.nameOf(move.from()),
                    move.to() == null ? "-" : state.nameOf(move.to()),
                    move.phase(),
                    state.epoch()))
        .orElse("move=" + id);
  }

  /// Observes only the replicas and the group state that the move's phase waits for.
  private Observed observe(ClusterState state, Move move) {
    NextMoveStep.Replica absent = new NextMoveStep.Replica.Absent();
    Group unseen = new Group.Unknown("not looked at");
    return switch (move.phase()) {
      case PLANNED, DONE, CANCELLED -> new Observed(unseen, absent, absent);
      case COPYING -> new Observed(unseen, absent, prober.replica(state, move.to(), move.shard()));
      case SWAPPING -> {
        Group group = group(state, move);
        yield new Observed(group, absent, catchUps.judge(move, group, System.nanoTime()));
      }
      case CLEANING ->
          new Observed(unseen, prober.replica(state, move.from(), move.shard()), absent);
    };
  }

  private Group group(ClusterState state, Move move) {
    List<String> stores =
        Stream.concat(state.storesOf(move.shard()).stream(), Stream.ofNullable(move.to())).toList();
    return ShardLeaderLookup.among(stores, state, move.shard(), peerCalls);
  }

  /// Names a move in the wait log, with its phase, because each phase waits for other things.
  static String nameOf(Move move) {
    return "move=%d shard=%d phase=%s".formatted(move.id(), move.shard(), move.phase());
  }
}
