package io.ringhold.server.membership;

import io.ringhold.server.cluster.BusyLeaderSplitPolicy;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Drains;
import io.ringhold.server.cluster.LoadMinute;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.NodeRegistration;
import io.ringhold.server.cluster.RecoveredCluster;
import io.ringhold.server.cluster.SharedLeaderPolicy;
import io.ringhold.server.cluster.SizeSplitPolicy;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the control loops on the leader of the meta group: replica moves, shard splits, voter
/// repair, keyspace quotas and the feature level. It keeps no essential state: the next leader of
/// the meta group continues from the same document and the same replicas.
public final class ClusterController implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ClusterController.class.getName());
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Hooks at which tests stop the controller, as a kill would.
  public interface Seam {
    default void before(NextMoveStep step) {}

    default void after(NextMoveStep step) {}

    default long shardBytesMax() {
      return SizeSplitPolicy.MAX;
    }

    Seam NONE = new Seam() {};
  }

  private final MetaGroup meta;
  private final ClusterState founding;
  private final ControlPlaneClient peerCalls;
  private final InstantSource clock;
  private final MoveExecutor moves;
  private final KeyspaceQuotas quotas;
  private final LoadMinute.Sampler loadMinutes;
  private final BusyLeaderSplitPolicy busyLeaders = new BusyLeaderSplitPolicy();
  private final SharedLeaderPolicy sharedLeaders = new SharedLeaderPolicy();
  private final ShardSplitter splitter;
  private final ReplicaStatusProber prober;
  private final VoterReconciler voters;
  private final WaitReasonLog waits = new WaitReasonLog(line -> LOG.log(Level.INFO, "{0}", line));

  private final List<Thread> threads;
  private volatile boolean closed;

  /// @param founding the document to write if the meta group has none yet
  public ClusterController(
      MetaGroup meta,
      ClusterState founding,
      ControlPlaneClient peerCalls,
      InstantSource clock,
      Timing timing,
      Seam seam) {
    this.meta = meta;
    this.founding = founding;
    this.peerCalls = peerCalls;
    this.clock = clock;
    this.loadMinutes = new LoadMinute.Sampler(timing.loadPeriod());
    var catchUps = new CatchUpTimeouts(timing.repairPeriod());
    this.prober = new ReplicaStatusProber(peerCalls, Thread::startVirtualThread, System::nanoTime);
    this.voters = new VoterReconciler(peerCalls, prober);
    this.splitter = new ShardSplitter(meta, peerCalls, busyLeaders, waits, clock, seam);
    this.moves =
        new MoveExecutor(
            meta, peerCalls, voters, prober, catchUps, timing.repairPeriod(), waits, clock, seam);
    this.quotas = new KeyspaceQuotas(meta, peerCalls, Time.SYSTEM);
    this.threads =
        List.of(
            thread("quotas", quotas::check, timing.quotaPeriod(), KeyspaceQuotas::areSet),
            thread("mover", this::move, timing.clusterPeriod(), ClusterController::isDue),
            thread("mender", this::repair, timing.repairPeriod(), _ -> true));
  }

  public void start() {
    threads.forEach(Thread::start);
  }

  private interface Round {
    void on(ClusterState state) throws InterruptedException;
  }

  private Thread thread(String name, Round round, Duration period, Predicate<ClusterState> due) {
    return Thread.ofVirtual().name(name).unstarted(() -> run(round, period, due));
  }

  /// @param due whether to run a round for the local document; an idle cluster thus makes no RPCs
  private void run(Round round, Duration period, Predicate<ClusterState> due) {
    try {
      while (!closed) {
        runOnce(round, due);
        Thread.sleep(period);
      }
    } catch (InterruptedException _) {
      // The node is stopping.
    }
  }

  private void runOnce(Round round, Predicate<ClusterState> due) throws InterruptedException {
    try {
      boolean leads = meta.isLedHere();
      if (!leads || meta.own().filter(state -> state.moves().open().isEmpty()).isPresent()) {
        prober.forget();
      }
      if (!leads) {
        waits.keepOnly(Set.of());
        return;
      }
      if (meta.own().filter(due.negate()).isPresent()) {
        return;
      }
      if (meta.confirmed(Deadline.in(TIMEOUT)) instanceof MetaGroup.Result.Done(var now)) {
        round.on(now);
      } else {
        meta.found(founding, Deadline.in(TIMEOUT));
      }
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "placement check failed; retrying: {0}", Causes.message(e));
      LOG.log(Level.DEBUG, "placement check failed", e);
    }
  }

  private static boolean isDue(ClusterState state) {
    return !state.moves().open().isEmpty()
        || state.split() != null
        || NodeRegistration.commonFeatureLevel(state) > state.featureLevel();
  }

  private void move(ClusterState state) throws InterruptedException {
    raiseFeatureLevel(state);
    splitter.split(state);
    forgetEndedWaits(state);
    moves.advance(state);
  }

  private void forgetEndedWaits(ClusterState state) {
    waits.keepOnly(
        Stream.of(
                state.moves().open().stream().map(MoveExecutor::nameOf),
                Stream.ofNullable(state.split()).map(ShardSplitter::nameOf),
                draining(state).map(member -> "node=" + member.name()))
            .flatMap(names -> names)
            .collect(Collectors.toSet()));
  }

  private static Stream<Member> draining(ClusterState state) {
    return state.belonging().filter(member -> member.state() == Member.State.DRAINING);
  }

  void repair(ClusterState state) throws InterruptedException {
    forgetEndedWaits(state);
    draining(state)
        .forEach(member -> waits.note("node=" + member.name(), Drains.waitsFor(state, member)));
    ClusterState resumed = Drains.resumed(state, clock.millis()).orElse(null);
    if (resumed != null && meta.replace(state, resumed)) {
      LOG.log(Level.INFO, "no move was open for a node that has to be emptied: planned anew");
      return;
    }
    ClusterState regrown = RecoveredCluster.regrown(state, clock.millis()).orElse(null);
    if (regrown != null && meta.replace(state, regrown)) {
      return;
    }
    GroupSurvey survey = GroupSurvey.of(state, peerCalls);
    LoadMinute minute = loadMinutes.add(survey.loads(), System.nanoTime()).orElse(null);
    if (minute != null) {
      busyLeaders.observe(state, minute);
      SharedLeaderPolicy.Change change = sharedLeaders.decide(state, minute).orElse(null);
      if (change != null && meta.replace(state, change.next())) {
        LOG.log(Level.INFO, "{0}", change.reason());
        return;
      }
    }
    List<NextMoveStep.Group> groups = voters.repair(state, survey);
    splitter.splitLargeOrBusy(state, groups.subList(1, groups.size()));
  }

  private void raiseFeatureLevel(ClusterState state) throws InterruptedException {
    int common = NodeRegistration.commonFeatureLevel(state);
    if (common > state.featureLevel() && meta.replace(state, state.withFeatureLevel(common))) {
      LOG.log(Level.INFO, "every node understands feature level {0}: it is on now", common);
    }
  }

  public KeyspaceQuotas quotas() {
    return quotas;
  }

  /// Returns why an unfinished move last had to wait, or "" if unknown. Only the meta leader knows.
  public String note(Move move) {
    return waits.reason(MoveExecutor.nameOf(move));
  }

  /// Logs why a node cannot be removed yet, because the caller retries and may not show the reason.
  public void removalWaits(String node, String why) {
    waits.note("node=" + node, why);
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }
}
