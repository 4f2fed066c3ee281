package io.ringhold.verify.run;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.ReadLevel;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.Judgement;
import io.ringhold.verify.check.SplitHistory;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.HistoryWriter;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Kind;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.Placements.Sight;
import io.ringhold.verify.report.Evidence;
import io.ringhold.verify.report.Summary;
import io.ringhold.verify.workload.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// One run: a new cluster, load and faults for a while, then the truth.
final class Run {
  private static final Duration CALM = Duration.ofSeconds(3);

  /// Of a run's length, the part at its end in which all is healed and the load goes on.
  private static final int PARTS_HEALED = 12;

  /// @param foreign a cluster that is there already and to which somebody else does things; null =
  ///   a new one of `nodes` nodes is started and harmed
  /// @param length of load and faults together
  /// @param until ends the load of a foreign cluster when it exists; it has to within `length`
  /// @param level what the clients' reads ask for, though they are judged as linearizable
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
      Path out) {
    /// Whether others may write to the cluster and do things to it.
    boolean isForeign() {
      return foreign != null;
    }
  }

  /// What a run tells while it goes on; for many threads.
  interface Watcher {
    void phase(String what);

    void ended(Operation operation);
  }

  private final Plan plan;
  private final Watcher watcher;
  private final Halt halt;
  private final Queue<Operation> history = new ConcurrentLinkedQueue<>();
  private final List<String> mishaps = new ArrayList<>();
  private List<Nemesis.Intended> intended = List.of();
  private List<Violation> stuck = List.of();
  private List<Sight> sights = List.of();

  Run(Plan plan, Watcher watcher, Halt halt) {
    this.halt = halt;
    this.plan = plan;
    this.watcher = watcher;
  }

  Summary carryOut() throws IOException, InterruptedException {
    return plan.foreign == null ? Stage.with(plan, this::on) : visit(plan.foreign);
  }

  private Summary on(Stage stage) throws IOException, InterruptedException {
    ProcessCluster cluster = stage.cluster();
    try (var writer = HistoryWriter.create(plan.out.resolve("history.jsonl"));
        var faults = FaultLog.create(plan.out.resolve("faults.jsonl"))) {
      watcher.phase("starting %d servers".formatted(plan.nodes));
      cluster.start();
      loadAndHarm(stage, faults, writer);
      ReplicaComparison replicas = compare(() -> ReplicaComparison.of(cluster));
      return judge(plan.nodes, plan.shards, faults, replicas, deaths(cluster));
    }
  }

  /// Servers end when somebody kills or stops them, whatever clients do.
  private static List<Violation> deaths(ProcessCluster cluster) {
    return cluster.nodes().stream()
        .flatMap(node ->
            node.deaths().stream()
                .map(death -> new Violation("servers", node.name(), death, List.of())))
        .toList();
  }

  /// Without it a run proves nothing; but what its clients saw is judged all the same.
  private @Nullable ReplicaComparison compare(Supplier<ReplicaComparison> comparison) {
    watcher.phase("comparing all replicas");
    try {
      return comparison.get();
    } catch (ConditionTimeoutException | KvException e) {
      mishaps.add("the replicas could not be compared: " + e.getMessage());
      return null;
    }
  }

  /// In a keyspace of its own, since a history must know every write to its keys.
  private Summary visit(KvClientOptions cluster) throws IOException, InterruptedException {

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
      try (var load = new Load(cluster, options(keyspace), recording(writer))) {
        load.start();
        halt.awaitEnd(plan.length, plan.until).ifPresent(mishaps::add);
        end(load);
      }
      ReplicaComparison replicas = compare(() -> ReplicaComparison.of(client));
      EpochRetry.change(admin, epoch -> admin.dropKeyspace(keyspace, epoch));
      return judge(client.clusterMap().nodes().size(), shards, faults, replicas, List.of());
    }
  }

  private Load.Options options(String keyspace) {
    return new Load.Options(
        keyspace, plan.clients, plan.operationsPerSecond, plan.level, plan.seed);
  }

  private Consumer<Operation> recording(HistoryWriter writer) {
    return operation -> {
      history.add(operation);
      writer.write(operation);
      watcher.ended(operation);
    };
  }

  private void end(Load load) throws InterruptedException {
    load.stop();
    watcher.phase("reading everything");
    if (!load.readEverything()) {
      mishaps.add("the final scan of all keys did not succeed");
    }
  }

  private void loadAndHarm(Stage stage, FaultLog faults, HistoryWriter writer)
      throws IOException, InterruptedException {
    Consumer<Operation> recording = recording(writer);
    try (var load = new Load(stage.cluster().options(), options(""), recording);
        var nemesis = stage.nemesis(plan, faults, recording, watcher)) {
      halt.whenAsked(nemesis::hurry);
      load.start();
      Duration healed = plan.length.dividedBy(PARTS_HEALED);
      if (halt.sleep(CALM)) {
        watcher.phase("letting things go wrong");
        nemesis.start();
        halt.sleep(plan.length.minus(CALM).minus(healed));
      }
      watcher.phase("healing everything");
      nemesis.stop();
      if (!halt.sleep(healed)) {
        mishaps.add(Halt.reason(plan.length));
      }
      end(load);
      mishaps.addAll(nemesis.failures());
      stuck = nemesis.violations();
      intended = nemesis.intended();
      sights = nemesis.sights();
    }
  }

  /// @param shards how many there were at first
  private Summary judge(
      int nodes,
      int shards,
      FaultLog faults,
      @Nullable ReplicaComparison replicas,
      List<Violation> deaths) {
    List<Operation> operations = List.copyOf(history);
    boolean split = SplitHistory.is(operations, shards);
    watcher.phase("judging %,d operations".formatted(operations.size()));
    return Summary.of(
        new Evidence(
            plan.commit,
            plan.seed,
            nodes,
            plan.clients,
            plan.isForeign(),
            split,
            operations,
            plan.faults.kinds().stream().map(Kind::word).sorted().toList(),
            plan.faults.leftOut(),
            intended,
            faults.events(),
            faults.spells(),
            sights,
            mishaps,
            replicas,
            judgement(operations, split).and(deaths).and(stuck)));
  }

  private Judgement judgement(List<Operation> operations, boolean split) {
    if (split) {
      return Judgement.acrossSplits(operations);
    }
    return plan.isForeign() ? Judgement.amongOthers(operations) : Judgement.of(operations);
  }
}
