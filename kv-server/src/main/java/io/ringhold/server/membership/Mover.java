package io.ringhold.server.membership;

import io.ringhold.server.cluster.BusyLeaders;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Decision;
import io.ringhold.server.cluster.Drains;
import io.ringhold.server.cluster.Joining;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextStep;
import io.ringhold.server.cluster.Rebuilding;
import io.ringhold.server.cluster.Sizes;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries the moves of the document out, on the node that leads the meta group: looks at each one,
/// takes the next step, and writes down how far it came.
///
/// It keeps nothing that matters. Whoever leads the meta group next looks at the same document and
/// the same replicas, and goes on.
public final class Mover implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Mover.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Where tests stop a mover, as a kill would.
  public interface Seam {
    default void before(NextStep step) {}

    default void after(NextStep step) {}

    /// How large a shard may be.
    default long shardBytesMax() {
      return Sizes.MAX;
    }

    Seam NONE = new Seam() {};
  }

  private record Order(int shard, String leader) {}

  private final MetaGroup meta;
  private final ClusterState founding;
  private final PeerCalls peerCalls;
  private final InstantSource clock;
  private final Seam seam;
  private final KeyspaceQuotas quotas;
  private final BusyLeaders busyLeaders;
  private final Laggards laggards;
  private final Silences silences;
  private final Duration patience;
  private final Waits waits = new Waits(line -> LOG.log(Level.INFO, "{0}", line));

  /// Orders from here to change the voters, which have not been answered.
  private final Set<Order> orders = ConcurrentHashMap.newKeySet();

  private final List<Thread> threads;
  private volatile boolean closed;

  /// @param founding the document to begin with when there is none
  public Mover(
      MetaGroup meta,
      ClusterState founding,
      PeerCalls peerCalls,
      InstantSource clock,
      Timing timing,
      Seam seam) {
    this.meta = meta;
    this.founding = founding;
    this.peerCalls = peerCalls;
    this.clock = clock;
    this.seam = seam;
    this.busyLeaders = new BusyLeaders(timing.loadPeriod());
    this.laggards = new Laggards(timing.mendPeriod());
    this.silences = new Silences(peerCalls, Thread::startVirtualThread, System::nanoTime);
    this.patience = timing.mendPeriod();
    this.quotas = new KeyspaceQuotas(meta, peerCalls, Time.SYSTEM);
    this.threads =
        List.of(
            thread("quotas", quotas::check, timing.quotaPeriod(), KeyspaceQuotas::areSet),
            thread("mover", this::move, timing.clusterPeriod(), Mover::isDue),
            thread("mender", this::mend, timing.mendPeriod(), _ -> true));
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

  /// @param due by what this node's own replica knows, so that an idle cluster has no calls
  private void run(Round round, Duration period, Predicate<ClusterState> due) {
    try {
      while (!closed) {
        look(round, due);
        Thread.sleep(period);
      }
    } catch (InterruptedException _) {
      // The node stops.
    }
  }

  private void look(Round round, Predicate<ClusterState> due) throws InterruptedException {
    try {
      boolean leads = meta.isLedHere();
      if (!leads || meta.own().filter(state -> state.moves().open().isEmpty()).isPresent()) {
        silences.forget();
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
        || Joining.commonFeatureLevel(state) > state.featureLevel();
  }

  private void move(ClusterState state) throws InterruptedException {
    raiseFeatureLevel(state);
    split(state);
    forgetEndedWaits(state);
    Set<String> silent = silentTakers(state);
    List<Move> due = NextStep.dueMoves(state, silent);
    for (Move move : state.moves().open()) {
      if (!due.contains(move)
          && NextStep.of(state, move, observe(state, move), silent, clock.millis())
              instanceof NextStep.Wait(var note)) {
        waits.note(nameOf(move), note);
      }
    }
    for (Move move : due) {
      // One free slot makes all planned moves due. Once it is taken, the others need no call.
      if (!move.isRunning()
          && NextStep.of(meta.own().orElse(state), move, observe(state, move), silent, 0)
              instanceof NextStep.Wait(var note)) {
        waits.note(nameOf(move), note);
        continue;
      }
      if (meta.confirmed(Deadline.in(TIMEOUT)) instanceof MetaGroup.Result.Done(var now)) {
        now.moves().open().stream()
            .filter(m -> m.id() == move.id())
            // Skip a move that has just become a rebuild: `silent` was not worked out for one.
            .filter(m -> Rebuilding.goesElsewhere(m) == Rebuilding.goesElsewhere(move))
            .findFirst()
            .ifPresent(m -> step(now, m, silent));
      }
    }
  }

  /// Disks that do not answer, of those that running moves bring a replica to, and those that may
  /// have to take a damaged one back.
  private Set<String> silentTakers(ClusterState state) {
    Set<String> takers = new HashSet<>();
    for (Move move : state.moves().open()) {
      Stream.concat(
              Stream.ofNullable(move.brings() ? move.to() : null),
              Stream.ofNullable(Rebuilding.goesElsewhere(move) ? move.from() : null))
          .forEach(store -> {
            takers.add(store);
            state.member(store).ifPresent(at -> silences.askAside(at, move.shard(), state.epoch()));
          });
    }
    Set<String> silent = new HashSet<>(silences.among(takers));
    // A rebuild gives up a silent disk for good, so one missed answer or a restart must not count.
    for (Move move : state.moves().open()) {
      if (move.to() instanceof String to
          && Rebuilding.goesElsewhere(move)
          && !silences.hasLasted(to, patience)) {
        silent.remove(to);
      }
    }
    return silent;
  }

  private void forgetEndedWaits(ClusterState state) {
    waits.keepOnly(
        Stream.of(
                state.moves().open().stream().map(Mover::nameOf),
                Stream.ofNullable(state.split()).map(Mover::nameOf),
                draining(state).map(member -> "node=" + member.name()))
            .flatMap(names -> names)
            .collect(Collectors.toSet()));
  }

  private static Stream<Member> draining(ClusterState state) {
    return state.belonging().filter(member -> member.state() == Member.State.DRAINING);
  }

  /// With the phase: what it waited for in the one before is over.
  private static String nameOf(Move move) {
    return "move=%d shard=%d phase=%s".formatted(move.id(), move.shard(), move.phase());
  }

  private static String nameOf(Split split) {
    return "split of shard=" + split.shard();
  }

  /// Takes a split that was begun to its end. It can be repeated at every point: whoever has
  /// applied it already says so.
  private void split(ClusterState state) throws InterruptedException {
    Split split = state.split();
    if (split == null) {
      return;
    }
    int shard = split.shard();
    NextStep.Group group = ShardLeader.of(state, shard, peerCalls);
    String problem = split.obstacle(state, group).orElse(null);
    if (problem == null && group instanceof NextStep.Group.Led led) {
      Member leader = state.store(led.leader()).orElseThrow();
      problem = peerCalls.split(leader, shard, Groups.split(state, split));
    }
    if (problem != null) {
      waits.note(nameOf(split), problem);
    } else if (write(state, split.done(state, clock.millis()))) {
      LOG.log(Level.INFO, "shard={0} split, new shard={1}", shard, split.child(state));
    }
  }

  private boolean write(ClusterState state, ClusterState next) throws InterruptedException {
    return meta.change(
            Optional.of(state.epoch()), _ -> new Decision.Accepted(next), Deadline.in(TIMEOUT))
        instanceof MetaGroup.Result.Done;
  }

  void mend(ClusterState state) throws InterruptedException {
    forgetEndedWaits(state);
    draining(state)
        .forEach(member -> waits.note("node=" + member.name(), Drains.waitsFor(state, member)));
    ClusterState resumed = Drains.resumed(state, clock.millis()).orElse(null);
    if (resumed != null && write(state, resumed)) {
      LOG.log(Level.INFO, "no move was open for a node that has to be emptied: planned anew");
      return;
    }
    GroupSurvey survey = GroupSurvey.of(state, peerCalls);
    busyLeaders.observe(state, survey.loads(), System.nanoTime());
    List<NextStep.Group> groups = new ArrayList<>();
    for (int shard = ClusterState.META; shard < state.shards(); shard++) {
      int at = shard;
      groups.add(
          orders.stream().anyMatch(order -> order.shard() == at)
              ? new NextStep.Group.Unknown("its voters are being changed")
              : survey.withoutRepair(state, at).orElseGet(() -> mend(state, at)));
    }
    splitLargeOrBusy(state, groups.subList(1, groups.size()));
  }

  private void splitLargeOrBusy(ClusterState state, List<NextStep.Group> groups)
      throws InterruptedException {
    Sizes sizes = Sizes.of(groups, seam.shardBytesMax());
    IntPredicate isFit =
        at ->
            groups.get(at) instanceof NextStep.Group.Led led
                && led.isWhole()
                && led.voters().stream().allMatch(store -> hasRoom(state, store, sizes, at));
    Optional<ClusterState> large = sizes.split(state, isFit);
    ClusterState next =
        large
            .or(() ->
                busyLeaders.split(state, at -> sizes.bytes().get(at).isPresent() && isFit.test(at)))
            .orElse(null);
    if (next != null && write(state, next)) {
      int shard = Objects.requireNonNull(next.split()).shard();
      String why =
          large.isPresent()
              ? sizes.why(state, shard)
              : "will be split, because its leader lacks processor time and another node leads nothing";
      LOG.log(Level.INFO, "shard={0} {1}", shard, why);
    }
  }

  private boolean hasRoom(ClusterState state, String storeId, Sizes sizes, int shard) {
    return state.member(storeId).map(peerCalls::freeBytes).orElse(0L) >= sizes.roomToSplit(shard);
  }

  private NextStep.Group mend(ClusterState state, int at) {
    NextStep.Group group = ShardLeader.of(state, at, peerCalls);
    if (group instanceof NextStep.Group.Unknown) {
      // Its leader may be just the replica that the placement does not know.
      List<String> others =
          state.belonging().map(Member::storeId).filter(id -> !state.isPlaced(at, id)).toList();
      group = ShardLeader.among(others, state, at, peerCalls);
    }
    switch (NextStep.mend(state, at, group, store -> replica(state, store, at))) {
      case NextStep.Wait _, NextStep.Write _ -> {}
      case NextStep.PassLeadership pass -> passLeadership(state, pass);
      case NextStep.Swap swap -> {
        LOG.log(
            Level.WARNING,
            "shard={0} its voters are not those of the placement; changing them to {1}",
            at,
            swap.after().stream().map(state::nameOf).collect(Collectors.joining(", ")));
        swapAside(state, swap, problem -> LOG.log(Level.WARNING, "not mended: {0}", problem));
      }
    }
    return group;
  }

  private void raiseFeatureLevel(ClusterState state) throws InterruptedException {
    int common = Joining.commonFeatureLevel(state);
    if (common > state.featureLevel() && write(state, state.withFeatureLevel(common))) {
      LOG.log(Level.INFO, "every node understands feature level {0}: it is on now", common);
    }
  }

  private void step(ClusterState state, Move move, Set<String> silent) {
    NextStep.Observed observed = observe(state, move);
    // An order to a leader that has been replaced is not waited for: it may never be answered.
    if (observed.group() instanceof NextStep.Group.Led led
        && orders.contains(new Order(move.shard(), led.leader()))) {
      return;
    }
    NextStep next = NextStep.of(state, move, observed, silent, clock.millis());
    seam.before(next);
    switch (next) {
      case NextStep.Wait(var note) -> waits.note(nameOf(move), note);
      case NextStep.Write(var changed) -> record(state, move, changed);
      case NextStep.PassLeadership pass -> {
        waits.note(nameOf(move), "the replica that goes leads the shard; another one takes over");
        passLeadership(state, pass);
      }
      case NextStep.Swap swap -> {
        waits.note(nameOf(move), "the new replica catches up and takes the old one's vote");
        swapAside(state, swap, problem -> waits.note(nameOf(move), problem));
      }
    }
    seam.after(next);
  }

  private void record(ClusterState state, Move move, ClusterState changed) {
    try {
      if (write(state, changed)) {
        LOG.log(Level.INFO, "{0}", describe(changed, move.id()));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void passLeadership(ClusterState state, NextStep.PassLeadership pass) {
    state
        .member(pass.leader())
        .map(
            at -> peerCalls.passLeadership(at, pass.shard(), Groups.peerId(state, pass.to()), true))
        .ifPresent(problem ->
            LOG.log(Level.INFO, "shard={0} not handed over: {1}", pass.shard(), problem));
  }

  /// Blocks until the new replica has caught up, so not on the thread that looks after the others.
  private void swapAside(ClusterState state, NextStep.Swap swap, Consumer<String> onProblem) {
    Member leader = state.member(swap.leader()).orElse(null);
    Order order = new Order(swap.shard(), swap.leader());
    if (leader == null || !orders.add(order)) {
      return;
    }
    Thread.ofVirtual()
        .name("swap-" + swap.shard())
        .start(() -> {
          try {
            String problem =
                peerCalls.changeVoters(
                    leader,
                    swap.shard(),
                    swap.fence(),
                    swap.before().stream().map(id -> Groups.peerId(state, id)).toList(),
                    swap.after().stream().map(id -> Groups.peer(state, id)).toList());
            if (problem != null) {
              onProblem.accept(problem);
            }
          } finally {
            orders.remove(order);
          }
        });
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

  /// Looks at no more than what the move's phase waits for.
  private NextStep.Observed observe(ClusterState state, Move move) {
    NextStep.Replica absent = new NextStep.Replica.Absent();
    NextStep.Group unseen = new NextStep.Group.Unknown("not looked at");
    return switch (move.phase()) {
      case PLANNED, DONE, CANCELLED -> new NextStep.Observed(unseen, absent, absent);
      case COPYING ->
          new NextStep.Observed(unseen, absent, replica(state, move.to(), move.shard()));
      case SWAPPING -> {
        NextStep.Group group = group(state, move);
        yield new NextStep.Observed(group, absent, laggards.judge(move, group, System.nanoTime()));
      }
      case CLEANING ->
          new NextStep.Observed(unseen, replica(state, move.from(), move.shard()), absent);
    };
  }

  private NextStep.Replica replica(ClusterState state, @Nullable String storeId, int shard) {
    if (storeId == null) {
      return new NextStep.Replica.Absent();
    }
    return state
        .member(storeId)
        .map(at -> silences.replica(at, shard, state.epoch()))
        .orElseGet(() -> new NextStep.Replica.Unknown("its disk is removed"));
  }

  private NextStep.Group group(ClusterState state, Move move) {
    List<String> stores =
        Stream.concat(state.storesOf(move.shard()).stream(), Stream.ofNullable(move.to())).toList();
    return ShardLeader.among(stores, state, move.shard(), peerCalls);
  }

  public KeyspaceQuotas quotas() {
    return quotas;
  }

  /// What an open move waits for; known only where the meta group is led.
  public String note(Move move) {
    return waits.reason(nameOf(move));
  }

  /// Whoever asks for a removal tries again and again, and may not show why.
  public void removalWaits(String node, String why) {
    waits.note("node=" + node, why);
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }
}
