package io.ringhold.verify.nemesis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.ringhold.client.KvClient;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Injects random faults into a test cluster from parallel threads, and heals them when stopped.
public final class Nemesis implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final Duration CHANGE_DEADLINE = Duration.ofSeconds(10);
  private static final Duration LONG_RUN = Duration.ofMinutes(15);
  private static final int REST_MILLIS_MAX = 800;
  private static final int LONG_REST_MILLIS_MAX = 60_000;
  private static final int PROCESS_REST_MILLIS_MAX = 250;
  private static final int NETWORK_REST_MILLIS_MAX = 6_500;
  private static final int CLOCK_REST_MILLIS_MAX = 6_500;
  private static final int REOPEN_REST_MILLIS_MAX = 20_000;
  private static final int SESSIONS_REST_MILLIS_MAX = 15_000;
  private static final int CATCH_UP_REST_MILLIS = 120_000;
  private static final int OVERLOAD_REST_MILLIS_MIN = 20_000;
  private static final int OVERLOAD_REST_MILLIS_MAX = 60_000;

  /// The longest pause before the first fault of each kind. It lets short runs reach every kind.
  private static final int FIRST_REST_MILLIS_MAX = 500;

  /// If a run lasts this long for each fault that an injector thread has, all those faults must
  /// occur, or the run is inconclusive. The time allows for a retry: on a slow machine a kill takes
  /// 20 s, and a disk wipe 3 minutes in which no node is killed.
  private static final Duration TIME_FOR_EACH = Duration.ofMinutes(2);

  /// How long an interrupted fault must have lasted to count as injected. A changed clock is
  /// noticed after a second, and a leader must be silent for several seconds before it is replaced.
  private static final Duration SHOWS_SOMETHING = Duration.ofSeconds(5);

  // Kills and cuts come in storms. In between shards serve, so that the next storm meets operations
  // under way, and what was begun, such as a move, comes to its end.
  private static final long STORM_MILLIS = 39_000;
  private static final long CALM_MILLIS = 22_000;

  /// A fault that a run intends to inject.
  ///
  /// @param kind one of [FaultKind], in words
  /// @param due the run is long enough for it
  public record Intended(String kind, String fault, boolean due) {}

  private final ProcessCluster cluster;
  private final FaultLog log;
  private final Set<FaultKind> kinds;
  private final Duration length;
  private final @Nullable NetworkNamespaces network;
  private final @Nullable FaketimeClocks clocks;
  private final KvClient client;
  private final KvClient changeClient;
  private final List<Thread> threads = new ArrayList<>();
  private final long createdAtNanos = System.nanoTime();

  /// The injector threads that [#stop] awaits without an interrupt, so that cluster changes finish.
  private final List<Thread> uninterruptedThreads = new ArrayList<>();

  private final List<Intended> intended = new ArrayList<>();
  private final List<Fault> allFaults = new ArrayList<>();
  private final FaultWaiter waiter;
  private final RetryingAdmin admin;
  private final VictimPicker victims;
  private final PlacementRecorder placements;
  private final Lock newFaults = new ReentrantLock();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Violation> violations = new CopyOnWriteArrayList<>();

  private volatile boolean isOvertime;

  /// Prepares the faults of the given kinds. A null `network`, `disks` or `clocks` leaves out the
  /// network faults, power cuts or clock shifts.
  ///
  /// @param history receives the operations of the extra clients that some faults start
  /// @param progress is told what a fault waits for when that takes long
  /// @param clients the number of the run's own clients
  /// @param length the duration of the run; short runs leave out the long freezes
  public Nemesis(
      ProcessCluster cluster,
      @Nullable NetworkNamespaces network,
      @Nullable PowerCutDisks disks,
      @Nullable FaketimeClocks clocks,
      FaultLog log,
      Consumer<Operation> history,
      Consumer<String> progress,
      Set<FaultKind> kinds,
      int clients,
      Duration length,
      long seed) {
    this.cluster = cluster;
    this.log = log;
    this.kinds = kinds;
    this.length = length;
    this.network = network;
    this.clocks = clocks;
    this.client = cluster.client(DEADLINE);
    this.changeClient = cluster.client(CHANGE_DEADLINE);
    this.waiter = new FaultWaiter(System::nanoTime, Thread::sleep, progress);
    this.admin = new RetryingAdmin(client.admin(), changeClient.admin(), waiter);
    this.victims = new VictimPicker(cluster, client);
    var pauses = new PauseFaults(victims, log);
    List<Fault> processes = new ArrayList<>(CrashFaults.bySignal(victims, log).faults());
    if (disks != null) {
      processes.addAll(CrashFaults.byPowerCut(disks, victims, log).faults());
    }
    processes.addAll(pauses.shortOnes());
    addStormy(processes, PROCESS_REST_MILLIS_MAX, seed);
    if (length.compareTo(LONG_RUN) >= 0) {
      add(threads, pauses.longOnes(), random -> random.nextInt(LONG_REST_MILLIS_MAX), seed + 3);
    }
    if (network != null) {
      List<Fault> cuts = new NetworkFaults(cluster, network, victims, log).faults();
      addStormy(cuts, NETWORK_REST_MILLIS_MAX, seed + 1);
    }
    if (clocks != null) {
      add(
          threads,
          new ClockFaults(cluster, clocks, victims, log).faults(),
          random -> random.nextInt(CLOCK_REST_MILLIS_MAX),
          seed + 4);
    }
    add(
        threads,
        new SessionFaults(cluster, log, history).faults(),
        random -> random.nextInt(SESSIONS_REST_MILLIS_MAX),
        seed + 5);
    add(
        threads,
        new OverloadFaults(cluster, log, history, clients).faults(),
        random -> random.nextInt(OVERLOAD_REST_MILLIS_MIN, OVERLOAD_REST_MILLIS_MAX),
        seed + 7);
    placements = PlacementRecorder.watching(admin);
    List<Fault> changes =
        new ArrayList<>(new MembershipFaults(cluster, admin, victims, log, newFaults).faults());
    changes.addAll(new DiskLossFaults(cluster, admin, victims, log, violations::add).faults());
    Optional<Fault> kill =
        processes.stream()
            .filter(fault -> fault.kind() == FaultKind.KILL && kinds.contains(fault.kind()))
            .findFirst();
    changes.addAll(new ReplicationFaults(admin, log, newFaults, kill).faults());
    add(uninterruptedThreads, changes, random -> random.nextInt(REST_MILLIS_MAX), seed + 2);
    if (network != null) {
      add(
          uninterruptedThreads,
          new ReopenFaults(cluster, network, admin, victims, log).faults(),
          random -> random.nextInt(REOPEN_REST_MILLIS_MAX),
          seed + 6);
    }
    var catchUps = new CatchUpFaults(cluster, changeClient, admin, victims, log, history);
    add(
        uninterruptedThreads,
        Stream.concat(
                Stream.ofNullable(network).map(catchUps::slowFollower),
                Stream.ofNullable(disks).map(catchUps::copyWithoutRoom))
            .toList(),
        _ -> CATCH_UP_REST_MILLIS,
        seed + 8);
  }

  private void addStormy(List<Fault> faults, int restMillisMax, long seed) {
    add(threads, faults, random -> untilStorm() + random.nextInt(restMillisMax), seed);
  }

  private long untilStorm() {
    long round = STORM_MILLIS + CALM_MILLIS;
    long at = (System.nanoTime() - createdAtNanos) / 1_000_000 % round;
    return at < STORM_MILLIS ? 0 : round - at;
  }

  /// Adds to `threads` an unstarted thread that keeps injecting those of `faults` whose kind the
  /// run has selected. `restMillis` gives the pause before each injection.
  private void add(
      List<Thread> threads, List<Fault> faults, ToLongFunction<Random> restMillis, long seed) {
    List<Fault> wanted = faults.stream().filter(fault -> kinds.contains(fault.kind())).toList();
    if (!wanted.isEmpty()) {
      boolean due = TIME_FOR_EACH.multipliedBy(wanted.size()).compareTo(length) <= 0;
      wanted.forEach(fault -> intended.add(new Intended(fault.kind().word(), fault.name(), due)));
      allFaults.addAll(wanted);
      var random = new Random(seed);
      threads.add(
          Thread.ofVirtual().name("nemesis").unstarted(() -> run(wanted, restMillis, random)));
    }
  }

  public void start() {
    threads.forEach(Thread::start);
    uninterruptedThreads.forEach(Thread::start);
  }

  private void run(List<Fault> faults, ToLongFunction<Random> restMillis, Random random) {
    var order = new FaultOrder(faults, log::has, random);
    Set<FaultKind> met = EnumSet.noneOf(FaultKind.class);
    try {
      while (stopping.getCount() > 0) {
        Fault fault = order.draw();
        long rest = restMillis.applyAsLong(random);
        if (stopping.await(
            met.add(fault.kind()) ? Math.min(rest, FIRST_REST_MILLIS_MAX) : rest, MILLISECONDS)) {
          return;
        }
        newFaults.lockInterruptibly();
        newFaults.unlock();
        if (stopping.getCount() > 0
            && !FaultOrder.standsBack(fault, allFaults, log::has, isOvertime)) {
          boolean hasEnded = inject(fault, random);
          if (!hasEnded && fault.kind() == FaultKind.REPLICAS) {
            return; // A shard may have one replica now, which the next fault could destroy.
          }
        }
      }
    } catch (InterruptedException _) {
      // Stopped: the fault that was under way has healed what it had harmed.
    }
  }

  /// Runs one fault to its end. If it throws, this records the failure and returns false.
  private boolean inject(Fault fault, Random random) throws InterruptedException {
    long begin = System.nanoTime();
    try {
      fault.injection().run(fault, random);
      return true;
    } catch (InterruptedException e) {
      log.failed(begin, SHOWS_SOMETHING);
      throw e;
    } catch (Exception e) {
      if (Thread.interrupted()) {
        log.failed(begin, SHOWS_SOMETHING);
        throw new InterruptedException();
      }
      log.failed(begin, Duration.ofNanos(Long.MAX_VALUE));
      note(fault.kind().word() + " " + fault.name(), e);
      return false;
    }
  }

  private void note(String subject, Exception e) {
    if (!(e instanceof FaultWaiter.GaveUp gaveUp)) {
      failures.add(subject + ": " + e);
      return;
    }
    String message = String.valueOf(gaveUp.getMessage());
    List<String> down =
        cluster.nodes().stream()
            .filter(node -> !node.isRunning())
            .map(ServerProcess::name)
            .toList();
    // What a fault left behind that failed halfway, such as a wipe, is not the cluster's doing.
    if (gaveUp.clusterHadItsTime() && down.isEmpty() && failures.isEmpty()) {
      violations.add(new Violation("stuck", subject, message, List.of()));
    } else {
      failures.add(subject + ": " + message + (down.isEmpty() ? "" : "; not running: " + down));
    }
  }

  /// Returns the violations that the faults found: configuration changes that a healthy cluster did
  /// not finish, and nodes that served from a disk that was rolled back to an older copy.
  public List<Violation> violations() {
    return List.copyOf(violations);
  }

  /// Whether some selected kind of fault has not been injected successfully yet.
  public boolean lacksAKind() {
    return FaultOrder.lacksAKind(allFaults, log::has);
  }

  /// Begins the run's extra time, in which only kinds of fault that have not run yet are injected.
  public void beginOvertime() {
    isOvertime = true;
  }

  /// Makes unfinished faults give up waiting in 15 s, so that [#stop] returns soon. Thread-safe.
  public void beginShutdown() {
    waiter.beginShutdown();
  }

  /// Describes the faults that could not be injected or healed. Any makes the run inconclusive.
  public List<String> failures() {
    return List.copyOf(failures);
  }

  public List<Intended> intended() {
    return List.copyOf(intended);
  }

  /// Returns the states of the cluster that were polled during the run.
  public List<PlacementRecorder.StateSample> samples() {
    return placements.samples();
  }

  /// Ends and heals all faults, restarts stopped nodes, and waits until the running ones are ready.
  public void stop() throws InterruptedException, IOException {
    stopping.countDown();
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      thread.join();
    }
    if (network != null) {
      network.heal();
    }
    if (clocks != null) {
      clocks.reset();
    }
    for (ServerProcess node : cluster.nodes()) {
      node.thaw();
    }
    // Before the changes of the cluster are awaited, which may need every node.
    startAll();
    waiter.faultsEnded();
    for (Thread thread : uninterruptedThreads) {
      thread.join();
    }
    startAll();
    try {
      // One that ends by itself is reported as that.
      admin.untilAll(
          "all nodes to be ready", cluster.nodes(), node -> !node.isRunning() || node.isReady());
    } catch (FaultWaiter.GaveUp e) {
      note("the end of the faults", e);
    }
  }

  /// Starts all stopped nodes, except those that a running fault has reserved and will start.
  private void startAll() {
    for (ServerProcess node : cluster.nodes()) {
      Optional<VictimPicker.Claim> free = victims.of(node);
      if (free.isPresent()) {
        try (var _ = free.get()) {
          if (!node.isRunning()) {
            node.start();
          }
        }
      }
    }
  }

  @Override
  public void close() {
    stopping.countDown();
    threads.forEach(Thread::interrupt);
    uninterruptedThreads.forEach(Thread::interrupt);
    placements.close();
    client.close();
    changeClient.close();
  }
}
