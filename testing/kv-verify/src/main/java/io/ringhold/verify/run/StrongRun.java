package io.ringhold.verify.run;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.Move;
import io.ringhold.client.ReadLevel;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.HistoryCheck;
import io.ringhold.verify.check.SplitHistory;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.HistoryWriter;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.ConditionLog;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.PlacementRecorder.StateSample;
import io.ringhold.verify.nemesis.ProcessEvent;
import io.ringhold.verify.nemesis.ProcessStallRecorder;
import io.ringhold.verify.nemesis.StallSampler;
import io.ringhold.verify.report.OperationRate;
import io.ringhold.verify.report.RunEvidence;
import io.ringhold.verify.report.RunSummary;
import io.ringhold.verify.report.WorkloadCoverage;
import io.ringhold.verify.txn.TxnFindings;
import io.ringhold.verify.txn.TxnWorkloadRunner;
import io.ringhold.verify.workload.WorkloadRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs `kv verify` on STRONG keyspaces: it applies load and faults, and then checks the history.
final class StrongRun {
  private static final Duration CALM = Duration.ofSeconds(3);

  /// After its faults, a run has a phase of load alone for at least 1/12 of its planned length.
  private static final int FINAL_PHASE_DIVISOR = 12;

  /// From this length on, a run with transactions on a cluster of its own is inconclusive unless a
  /// cross-shard transaction and a snapshot read succeed.
  private static final Duration TIME_FOR_TRANSACTIONS = Duration.ofMinutes(1);

  /// The entries that each Raft log keeps with `--short-logs`: about 20 s of load.
  private static final int SHORT_LOG_ENTRIES = 2_000;

  private static final long SLOW_COPY_BYTES_PER_SECOND = 512 << 10;

  /// The name of the backup repository within a run's directory.
  static final String BACKUP = "backup";

  /// @param foreign an existing cluster whose faults somebody else injects; null to start a new
  ///   cluster of `nodes` nodes and inject faults into it
  /// @param length the duration of the load and the faults
  /// @param until a file whose creation ends a foreign cluster's load; it must appear in `length`
  /// @param level what the clients' reads ask for, though they are judged as linearizable
  /// @param transactionClients 0 leaves the workloads of transactions out
  /// @param restores how many moments are rebuilt from a backup and the log; needs transactions
  /// @param shortLogs whether the nodes keep so little log that absences end in slow copies
  /// @param out directory for history, fault log and the servers' data
  record Plan(
      String commit,
      @Nullable KvClientOptions foreign,
      int nodes,
      int shards,
      Duration length,
      @Nullable Path until,
      long seed,
      FaultChoice faults,
      int clients,
      int operationsPerSecond,
      ReadLevel level,
      int transactionClients,
      int restores,
      boolean shortLogs,
      Path out) {
    /// Whether the run uses an existing cluster, which others may write to and inject faults into.
    boolean isForeign() {
      return foreign != null;
    }
  }

  /// Receives the progress of a run, from many threads.
  interface Watcher {
    void phase(String what);

    void ended(Operation operation);
  }

  private final Plan plan;
  private final Watcher watcher;
  private final EarlyStop stop;
  private final Queue<Operation> history = new ConcurrentLinkedQueue<>();
  private final List<String> voidReasons = new ArrayList<>();
  private List<Nemesis.Intended> intended = List.of();
  private List<Violation> stuck = List.of();
  private List<StateSample> samples = List.of();
  private List<ProcessEvent> events = List.of();
  private TxnFindings findings = TxnFindings.NONE;

  StrongRun(Plan plan, Watcher watcher, EarlyStop stop) {
    this.stop = stop;
    this.plan = plan;
    this.watcher = watcher;
  }

  RunSummary carryOut() throws IOException, InterruptedException {
    Files.deleteIfExists(plan.out.resolve(TxnFindings.FILE));
    return plan.foreign == null ? Testbed.with(plan, this::on) : visit(plan.foreign);
  }

  /// Returns the violations and statistics of the transaction workloads, after [#carryOut].
  TxnFindings findings() {
    return findings;
  }

  private RunSummary on(Testbed testbed) throws IOException, InterruptedException {
    ProcessCluster cluster = testbed.cluster();
    try (var writer = HistoryWriter.create(plan.out.resolve("history.jsonl"));
        var faults = FaultLog.create(plan.out.resolve("faults.jsonl"));
        var ownStalls = ProcessStallRecorder.start()) {
      watcher.phase("starting %d servers".formatted(plan.nodes));
      ConditionLog.enable(cluster);
      if (plan.shortLogs) {
        startWithShortLogs(cluster);
      } else {
        cluster.start();
      }
      try (var transactions = transactions(cluster.options(), "transactions")) {
        if (transactions != null && plan.restores > 0) {
          transactions.archiveIn(plan.out.resolve(BACKUP));
        }
        loadAndHarm(testbed, faults, writer, transactions);
        events =
            Stream.concat(ConditionLog.read(cluster).stream(), ownStalls.stalls().stream())
                .toList();
        ReplicaComparison replicas = compare(() -> ReplicaComparison.of(cluster));
        List<Violation> deaths = deaths(cluster);
        if (transactions != null) {
          transactions.restore(plan.restores, () -> !stop.isAsked());
          judge(transactions);
        }
        return judge(plan.nodes, plan.shards, faults, replicas, deaths);
      }
    }
  }

  private static void startWithShortLogs(ProcessCluster cluster) throws IOException {
    cluster.set("RINGHOLD_LOG_ENTRIES_MAX", Integer.toString(SHORT_LOG_ENTRIES));
    cluster.start();
    try (var client = KvClient.connect(cluster.options())) {
      var limits = new Move.Limits(null, SLOW_COPY_BYTES_PER_SECOND);
      EpochRetry.change(client.admin(), epoch -> client.admin().limitMoves(limits, epoch));
    }
  }

  /// Starts the transaction workloads and returns their runner; null if the plan has none.
  private @Nullable TxnWorkloadRunner transactions(KvClientOptions cluster, String keyspace)
      throws IOException {
    if (plan.transactionClients == 0) {
      return null;
    }
    var transactions = new TxnWorkloadRunner(cluster, options(keyspace), plan.out, watcher::phase);
    transactions.start(plan.transactionClients);
    return transactions;
  }

  private void judge(TxnWorkloadRunner transactions) throws IOException {
    findings = transactions.judge();
    voidReasons.addAll(transactions.voidReasons());
    if (!plan.isForeign() && plan.length.compareTo(TIME_FOR_TRANSACTIONS) >= 0) {
      findings.lacking().forEach(what -> voidReasons.add("no " + what + " succeeded"));
    }
  }

  /// Returns a violation for each exit of a current node that no kill or stop has caused.
  private static List<Violation> deaths(ProcessCluster cluster) {
    return cluster.servers().stream()
        .flatMap(node ->
            node.deaths().stream()
                .map(death -> new Violation("servers", node.name(), death, List.of())))
        .toList();
  }

  /// Compares the replicas' data. If that fails, it marks the run inconclusive and returns null.
  private @Nullable ReplicaComparison compare(Supplier<ReplicaComparison> comparison) {
    watcher.phase("comparing all replicas");
    try {
      return comparison.get();
    } catch (ConditionTimeoutException | KvException e) {
      voidReasons.add("the replicas could not be compared: " + e.getMessage());
      return null;
    }
  }

  /// Runs the test on an existing cluster. It creates a temporary keyspace, because the checkers
  /// need a history with all writes to each key.
  private RunSummary visit(KvClientOptions cluster) throws IOException, InterruptedException {
    String keyspace =
        "verify-%d-%d".formatted(plan.seed, Instant.now().truncatedTo(SECONDS).getEpochSecond());
    try (var writer = HistoryWriter.create(plan.out.resolve("history.jsonl"));
        var faults = FaultLog.create(plan.out.resolve("faults.jsonl"));
        var client = KvClient.connect(cluster.withDeadline(Duration.ofSeconds(60)))) {
      KvAdmin admin = client.admin();
      int shards = client.clusterMap().shards().size();
      EpochRetry.change(
          admin, epoch -> admin.createKeyspace(keyspace, Keyspace.Limits.UNCHANGED, epoch));
      watcher.phase("loading keyspace %s of %s".formatted(keyspace, cluster.endpoints()));
      try (var load = new WorkloadRunner(cluster, options(keyspace), recording(writer));
          var transactions = transactions(cluster, keyspace + "-txn")) {
        load.start();
        stop.awaitEnd(plan.length, plan.until).ifPresent(voidReasons::add);
        end(load, transactions);
        if (transactions != null) {
          judge(transactions);
          transactions.dropKeyspace();
        }
      }
      ReplicaComparison replicas = compare(() -> ReplicaComparison.of(client));
      EpochRetry.change(admin, epoch -> admin.dropKeyspace(keyspace, epoch));
      return judge(client.clusterMap().nodes().size(), shards, faults, replicas, List.of());
    }
  }

  private WorkloadRunner.Options options(String keyspace) {
    return new WorkloadRunner.Options(
        keyspace, plan.clients, plan.operationsPerSecond, plan.level, plan.seed);
  }

  private Consumer<Operation> recording(HistoryWriter writer) {
    return operation -> {
      history.add(operation);
      writer.write(operation);
      watcher.ended(operation);
    };
  }

  private void end(WorkloadRunner load, @Nullable TxnWorkloadRunner transactions)
      throws InterruptedException {
    load.stop();
    watcher.phase("reading everything");
    if (transactions != null) {
      transactions.stop();
    }
    // This scan comes first, because a write that is applied only now could hide a lost one.
    boolean isRead = load.readEverything();
    if (isRead && !stop.isAsked() && load.hasWritesToResolve()) {
      watcher.phase("resolving unknown outcomes");
      load.resolve();
      isRead = load.readEverything();
    }
    if (!isRead) {
      voidReasons.add("the final scan of all keys did not succeed");
    }
  }

  private void loadAndHarm(
      Testbed testbed,
      FaultLog faults,
      HistoryWriter writer,
      @Nullable TxnWorkloadRunner transactions)
      throws IOException, InterruptedException {
    Consumer<Operation> recording = recording(writer);
    try (var load = new WorkloadRunner(testbed.cluster().options(), options(""), recording);
        var nemesis = testbed.nemesis(plan, faults, recording, watcher);
        var stalls = new StallSampler(testbed.cluster(), faults)) {
      stalls.start();
      stop.whenAsked(nemesis::beginShutdown);
      load.start();
      Duration finalPhase = plan.length.dividedBy(FINAL_PHASE_DIVISOR);
      stop.sleep(CALM);
      // A fault can only lose a write that was acknowledged before it.
      stop.sleepWhile(
          () -> history.stream().noneMatch(Operation::isAcknowledgedWrite), loadOvertimeMax());
      if (!stop.isAsked()) {
        watcher.phase("letting things go wrong");
        nemesis.start();
        stop.sleep(plan.length.minus(CALM).minus(finalPhase));
        awaitEachKind(nemesis);
      }
      watcher.phase("healing everything");
      nemesis.stop();
      stop.sleep(finalPhase);
      awaitEnoughOperations(faults);
      if (stop.isAsked()) {
        voidReasons.add(EarlyStop.reason(plan.length));
      }
      end(load, transactions);
      voidReasons.addAll(nemesis.failures());
      stuck = Stream.concat(nemesis.violations().stream(), stalls.violations().stream()).toList();
      intended = nemesis.intended();
      samples = nemesis.samples();
    }
  }

  /// Extends the run, by up to its planned length, until each selected kind of fault has occurred.
  /// Cluster changes need this, because they run one at a time and can take minutes.
  private void awaitEachKind(Nemesis nemesis) throws InterruptedException {
    if (nemesis.lacksAKind() && !stop.isAsked()) {
      watcher.phase("overtime for the kinds of faults that have not taken place");
      nemesis.beginOvertime();
      stop.sleepWhile(nemesis::lacksAKind, plan.length);
    }
  }

  /// Extends the load until the run has enough operations for a verdict, for at most
  /// [#loadOvertimeMax]. A restart of all nodes can take most of a short run.
  private void awaitEnoughOperations(FaultLog faults) throws InterruptedException {
    if (!stop.isAsked() && lacksOperations(faults)) {
      watcher.phase("overtime without faults, because the run has too few operations");
      stop.sleepWhile(() -> lacksOperations(faults), loadOvertimeMax());
    }
  }

  /// Returns the longest wait for missing operations: a minute, or the run's length if that is
  /// less.
  private Duration loadOvertimeMax() {
    return Collections.min(List.of(plan.length, Duration.ofMinutes(1)));
  }

  private boolean lacksOperations(FaultLog faults) {
    List<Operation> soFar = List.copyOf(history);
    // The rate needs a margin, because the final scans add time but hardly any operations.
    return OperationRate.of(soFar, faults.events(), plan.clients) < 2 * OperationRate.MIN
        || !WorkloadCoverage.missing(soFar, plan.shards).isEmpty();
  }

  /// Checks the history and returns the run's summary. `shards` is the number before any splits.
  private RunSummary judge(
      int nodes,
      int shards,
      FaultLog faults,
      @Nullable ReplicaComparison replicas,
      List<Violation> deaths) {
    List<Operation> operations = List.copyOf(history);
    boolean split = SplitHistory.is(operations, shards);
    watcher.phase("judging %,d operations".formatted(operations.size()));
    List<String> notLookedAt = new ArrayList<>(findings.lacking());
    if (plan.transactionClients > 0 && !plan.isForeign() && !split) {
      notLookedAt.add("missing versions of a shard, since transactions take some");
    }
    if (plan.restores == 0) {
      notLookedAt.add("restores");
    }
    var evidence =
        new RunEvidence(
            plan.commit,
            plan.seed,
            nodes,
            plan.clients,
            plan.isForeign(),
            split,
            operations.stream().filter(operation -> !operation.isResolution()).toList(),
            operations.stream().filter(Operation::isResolution).toList(),
            plan.faults.kinds().stream().map(FaultKind::word).sorted().toList(),
            plan.faults.leftOut(),
            intended,
            faults.events(),
            faults.outages(),
            samples,
            events,
            voidReasons,
            replicas,
            judgement(operations, split).and(findings.violations()).and(deaths).and(stuck));
    return RunSummary.of(evidence, notLookedAt);
  }

  private HistoryCheck judgement(List<Operation> operations, boolean split) {
    if (split) {
      return HistoryCheck.acrossSplits(operations);
    }
    return plan.isForeign() || plan.transactionClients > 0
        ? HistoryCheck.amongOthers(operations)
        : HistoryCheck.of(operations);
  }
}
