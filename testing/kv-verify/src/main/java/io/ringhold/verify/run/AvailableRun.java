package io.ringhold.verify.run;

import static org.awaitility.Awaitility.await;

import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.ClusterState;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus.AvailableReplica;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.available.AvailableOperation;
import io.ringhold.verify.available.AvailableWorkload;
import io.ringhold.verify.available.SiblingChecker;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/// Runs `kv verify` on an AVAILABLE keyspace: it applies load and faults, waits for the replicas to
/// converge by themselves, and then reads and checks every key.
final class AvailableRun {
  private static final String KEYSPACE = "available";
  private static final Duration CONVERGENCE_MAX = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The clients' deadline. It is short, so one shard without a quorum does not hold them all up.
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private static final Duration ATTEMPT = Duration.ofMillis(1_500);
  private static final int CONNECTIONS = 7;
  private static final int READERS = 64;

  /// @param convergence how long the replicas took to become equal
  /// @param asked each of these kinds must be among the faults
  /// @param voidReasons why the run does not show all that it should
  record Result(
      long operations,
      long unknown,
      int keys,
      int siblingsMax,
      Duration convergence,
      FaultChoice asked,
      Map<String, Long> faults,
      List<String> violations,
      List<String> voidReasons) {
    Verdict verdict() {
      if (!violations.isEmpty()) {
        return Verdict.VIOLATED;
      }
      return reasons().isEmpty() && operations > 0 ? Verdict.OK : Verdict.VOID;
    }

    private List<String> reasons() {
      return Stream.concat(
              voidReasons.stream(),
              asked.kinds().stream()
                  .map(FaultKind::word)
                  .filter(kind -> !faults.containsKey(kind))
                  .map(kind -> "no fault of the kind " + kind + " took place"))
          .toList();
    }

    List<String> lines(int violationsShown) {
      List<String> lines = new ArrayList<>(violations.stream().limit(violationsShown).toList());
      reasons().forEach(reason -> lines.add("void: " + reason));
      lines.add(
          "%s operations answered, %s unknown, on %s keys; at most %d siblings; replicas equal after %s"
              .formatted(
                  Units.count(operations),
                  Units.count(unknown),
                  Units.count(keys),
                  siblingsMax,
                  Units.duration(convergence)));
      lines.add("faults: " + faults);
      asked.leftOut().forEach(kinds -> lines.add("left out: " + kinds));
      lines.add("%s: %s violations".formatted(verdict(), Units.count(violations.size())));
      return lines;
    }

    Json json() {
      Json.Struct counts = Json.object();
      faults.forEach(counts::with);
      return Json.object()
          .with("verdict", verdict().name())
          .with("operations", operations)
          .with("unknown", unknown)
          .with("keys", keys)
          .with("siblings_max", siblingsMax)
          .with("healing_ms", convergence.toMillis())
          .with("faults", counts)
          .with("faults_left_out", Json.texts(asked.leftOut()))
          .with("violations", Json.texts(violations))
          .with("void", Json.texts(reasons()));
    }
  }

  private final StrongRun.Plan plan;
  private final RunProgress progress;
  private final EarlyStop stop;
  private final Queue<AvailableOperation> history = new ConcurrentLinkedQueue<>();
  private final List<String> violations = new ArrayList<>();
  private final List<String> voidReasons = new ArrayList<>();

  AvailableRun(StrongRun.Plan plan, RunProgress progress, EarlyStop stop) {
    this.stop = stop;
    this.plan = plan;
    this.progress = progress;
  }

  Result carryOut() throws IOException, InterruptedException {
    return Testbed.with(plan, this::on);
  }

  private Result on(Testbed testbed) throws IOException, InterruptedException {
    ProcessCluster cluster = testbed.cluster();
    progress.phase("starting %d servers".formatted(plan.nodes()));
    cluster.start();
    List<KvClient> connections =
        Stream.generate(() ->
                KvClient.connect(
                    cluster.options().withDeadline(DEADLINE).withAttemptTimeout(ATTEMPT)))
            .limit(CONNECTIONS)
            .toList();
    var clients =
        new AvailableWorkload(
            connections.stream().map(one -> one.available(KEYSPACE)).toList(), this::record);
    try (var faults = FaultLog.create(plan.out().resolve("faults.jsonl"));
        var client = cluster.client();
        var nemesis = testbed.nemesis(plan, faults, _ -> {}, progress)) {
      stop.whenAsked(nemesis::beginShutdown);
      KvAdmin admin = client.admin();
      create(admin);
      clients.start(Math.max(plan.clients(), AvailableWorkload.MIN), plan.seed());
      progress.phase("letting things go wrong");
      nemesis.start();
      if (!stop.sleep(plan.length())) {
        voidReasons.add(EarlyStop.reason(plan.length()));
      }
      progress.phase("healing everything");
      nemesis.stop();
      voidReasons.addAll(nemesis.failures());
      nemesis
          .violations()
          .forEach(stuck -> violations.add(stuck.subject() + ": " + stuck.message()));
      clients.stop();
      Duration convergence = awaitEqualReplicas(admin);
      readEverything(clients, client.available(KEYSPACE));
      cluster
          .servers()
          .forEach(
              node -> node.deaths().forEach(death -> violations.add(node.name() + ": " + death)));
      return judge(faults.events(), convergence);
    } finally {
      connections.forEach(KvClient::close);
      clients.stop();
    }
  }

  private void record(AvailableOperation step) {
    history.add(step);
    progress.ended(step.result().name().toLowerCase(Locale.ROOT));
  }

  private static void create(KvAdmin admin) {
    var quorums = new Keyspace.Quorums(SiblingChecker.N, 2, 2);
    await("the keyspace")
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(KvException.class)
        .until(() -> {
          ClusterState state = admin.cluster().known();
          return available(state).isPresent()
              || admin.createAvailableKeyspace(
                      KEYSPACE,
                      Keyspace.Limits.UNCHANGED,
                      Keyspace.Policy.SIBLINGS,
                      quorums,
                      state.epoch())
                  != null;
        });
  }

  private static Optional<Keyspace.Available> available(ClusterState state) {
    return state.keyspaces().stream()
        .flatMap(keyspace -> Stream.ofNullable(keyspace.available()))
        .findFirst();
  }

  /// Waits up to 60 s for the replicas to converge without read repair, and returns the time taken.
  private Duration awaitEqualReplicas(KvAdmin admin) {
    long began = System.nanoTime();
    try {
      await()
          .atMost(CONVERGENCE_MAX)
          .ignoreExceptionsInstanceOf(KvException.class)
          .until(() -> areEqual(admin));
    } catch (ConditionTimeoutException _) {
      violations.add(
          "the replicas are not equal %d s after the last fault"
              .formatted(CONVERGENCE_MAX.toSeconds()));
    }
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private static boolean areEqual(KvAdmin admin) {
    ClusterState state = admin.cluster().known();
    Keyspace.Available keyspace = available(state).orElseThrow();
    Map<Integer, List<Long>> digests =
        state.members().stream()
            .filter(ClusterState.Member::isIn)
            .flatMap(member -> admin.status(member.grpcAddress()).available().stream())
            .collect(
                Collectors.groupingBy(
                    AvailableReplica::shard,
                    Collectors.mapping(AvailableReplica::digest, Collectors.toList())));
    return !keyspace.changing()
        && digests.size() == keyspace.shards().size()
        && digests.values().stream()
            .allMatch(all -> all.size() == SiblingChecker.N && Set.copyOf(all).size() == 1);
  }

  private void readEverything(AvailableWorkload clients, AvailableKeyspace keyspace) {
    progress.phase("reading everything");
    var unread = new AtomicLong();
    try (var readers = Executors.newFixedThreadPool(READERS, Thread.ofVirtual().factory())) {
      for (String key : history.stream().map(AvailableOperation::key).distinct().toList()) {
        readers.execute(() -> {
          if (unread.get() >= READERS || !clients.readAll(keyspace, key)) {
            unread.incrementAndGet();
          }
        });
      }
    }
    if (unread.get() > 0) {
      voidReasons.add("%d keys could not be read at the end".formatted(unread.get()));
    }
  }

  private Result judge(List<FaultLog.Event> faults, Duration convergence) throws IOException {
    progress.phase("judging %,d operations".formatted(history.size()));
    Iterable<String> lines = () -> history.stream().map(step -> step.json().toString()).iterator();
    Files.write(plan.out().resolve("history.jsonl"), lines);
    // A write with W = 1 is promised to survive no loss of a disk.
    long lastWipeNanos =
        faults.stream()
            .filter(FaultLog.Event::losesDisk)
            .mapToLong(FaultLog.Event::endNanos)
            .max()
            .orElse(Long.MIN_VALUE);
    Map<String, List<AvailableOperation>> byKey =
        history.stream().collect(Collectors.groupingBy(AvailableOperation::key));
    for (List<AvailableOperation> steps : byKey.values()) {
      SiblingChecker.violation(
              steps, write -> write.quorum() == 1 && write.startNanos() < lastWipeNanos)
          .ifPresent(violations::add);
    }
    return new Result(
        history.stream().filter(step -> step.result() == AvailableOperation.Result.OK).count(),
        history.stream().filter(step -> step.result() == AvailableOperation.Result.UNKNOWN).count(),
        byKey.size(),
        history.stream().mapToInt(step -> step.shown().size()).max().orElse(0),
        convergence,
        plan.faults(),
        faults.stream()
            .filter(fault -> !fault.failed())
            .collect(
                Collectors.groupingBy(FaultLog.Event::kind, TreeMap::new, Collectors.counting())),
        violations,
        voidReasons);
  }
}
