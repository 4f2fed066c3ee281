package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.cli.Cli;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.Condition;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Recovery;
import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clusters lose the disks of a majority, and are recovered.
@Tag("soak")
class RecoverIT extends WithUsers {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final byte[] KEY = (INSIDE + "1").getBytes(UTF_8);

  @Test
  void threeNodesLoseTwoDisksAndTheSurvivorCrashesAtEachStep() throws Exception {
    ProcessCluster prepared = clusters.prepare(3, 4);
    ServerProcess survivor = prepared.node(2);
    survivor.use(Defect.CRASH_AT_EACH_RECOVERY_STEP.build(clusters.directory()));
    start(clusters, prepared, Timeouts.FULL);
    users();
    try (var client = admin();
        InputStream records = records()) {
      change(
          client.admin().access(),
          epoch ->
              client
                  .admin()
                  .createAvailableKeyspace(
                      "visits",
                      Keyspace.Limits.UNCHANGED,
                      Keyspace.Policy.COUNTER,
                      new Keyspace.Quorums(3, 2, 3),
                      epoch));
      patiently().until(() -> client.available("visits").withQuorums(3, 3).get(KEY) != null);
      client.available("visits").increment(KEY, 7);
      // From here on, no write is acknowledged without the survivor.
      cluster.node(0).kill();
      assertThat(kv(records, "load", "-").exitCode()).isZero();
      client.put("", KEY, KEY, Condition.NONE);
    }
    byte[] exported = exportHash();
    assertThat(kv("recover").text()).contains("MAJORITY_ANSWERS");
    for (ServerProcess lost : cluster.nodes().subList(0, 2)) {
      restartEmpty(lost);
    }

    String planId;
    try (var boss = client("boss", passwords.getOrDefault("boss", ""))) {
      planId = patiently().until(boss.admin()::planRecovery, _ -> true).planId();
    }
    assertThat(kv("recover", "--confirm", "0".repeat(16)).text()).contains("PLAN_CHANGED");
    assertThat(kv("recover").text()).contains(planId, "later_writes").doesNotContain("everything");
    try (var client = admin()) {
      assertThatThrownBy(() -> client.admin().recover(planId)).isInstanceOf(KvException.class);
      // The survivor has crashed before it stored the file `stop`, so nothing is confirmed yet.
      assertThat(patiently().until(client.admin()::planRecovery, _ -> true).planId())
          .isEqualTo(planId);
      assertThat(crashes(survivor)).singleElement().asString().endsWith("stored confirmation");
      assertThatThrownBy(() -> client.admin().recover(planId)).isInstanceOf(KvException.class);
      await()
          .atMost(PATIENCE)
          .until(() -> crashes(survivor), lines -> lines.getLast().endsWith("stored stop"));
    }
    // Each step costs the start of a JVM, so the time limit is for one step.
    for (List<String> seen = crashes(survivor);
        seen.stream().noneMatch(line -> line.endsWith("new/cluster")); ) {
      int before = seen.size();
      seen = patiently().until(() -> crashes(survivor), now -> now.size() > before);
    }
    awaitWhole(this::admin);

    assertThat(crashes(survivor)).hasSizeGreaterThan(15);
    assertThat(kv("recover", "--confirm", planId).text()).contains("\"recovered\"");
    assertThat(exportHash()).isEqualTo(exported);
    assertThat(kv("digest").exitCode()).isZero();
    try (var reader = client("reader", passwords.getOrDefault("reader", ""));
        var client = admin()) {
      assertThat(reader.get("", KEY, ReadLevel.LINEARIZABLE).entry()).isPresent();
      assertThat(client.available("visits").increment(KEY, 1).count()).isEqualTo(8);
    }
  }

  private static List<String> crashes(ServerProcess node) {
    return node.output().stream().filter(line -> line.contains("crashed in")).toList();
  }

  @Test
  void oldDisksThatReturnDoNotStart() throws Exception {
    recoverWithoutTwoDisks();
    for (ServerProcess old : cluster.nodes().subList(0, 2)) {
      assertRefused(old);
    }
    try (var client = cluster.client(PATIENCE)) {
      assertThat(client.get("", KEY, ReadLevel.LINEARIZABLE).entry().orElseThrow().value())
          .asString(UTF_8)
          .isEqualTo("new");
    }
    cluster.node(2).kill();
    assertRefused(cluster.node(0));
  }

  @Test
  void withoutTheCheckOldDisksAreCaughtServing() throws Exception {
    recoverWithoutTwoDisks();
    Path unguarded = Defect.SUPERSEDED_DISK_VOTES.build(clusters.directory());
    for (ServerProcess old : cluster.nodes().subList(0, 2)) {
      old.use(unguarded);
      old.start();
    }
    cluster.node(0).awaitServing();
    try (var client = clientOf(cluster.node(0))) {
      assertThat(client.get("", KEY, ReadLevel.LINEARIZABLE).entry().orElseThrow().value())
          .asString(UTF_8)
          .isEqualTo("lost");
    }
  }

  @Test
  void aCancelledPlanAndOneWhoseDisksReturnAreNeverCarriedOut() throws Exception {
    cluster = clusters.running(5, 1, Timeouts.FULL);
    ServerProcess asked = cluster.node(4);
    try (var client = clientOf(asked)) {
      awaitWhole(cluster::client);
      assertThatThrownBy(client.admin()::planRecovery).hasMessageContaining("nothing to recover");
    }
    assertThat(asked.dataDirectory().resolve("recovery")).as("replayed copies").doesNotExist();
    List<ServerProcess> lost = cluster.nodes().subList(0, 3);
    for (ServerProcess node : lost) {
      node.kill();
    }

    String cancelled = confirmAndRestartOnly(asked);
    try (var client = clientOf(asked)) {
      assertThat(client.admin().cancelRecovery(cancelled)).isEmpty();
    }
    cluster.node(3).restartIfItSaid("the recovery");
    awaitResumed(cluster.node(3), asked);
    String outdated = confirmAndRestartOnly(asked);
    assertThat(outdated).isNotEqualTo(cancelled);
    for (ServerProcess node : lost) {
      node.start();
    }
    awaitResumed(asked);
    awaitWhole(cluster::client);

    try (var client = clientOf(lost.getFirst())) {
      assertThatThrownBy(() -> client.admin().recover(cancelled)).hasMessageContaining("cancelled");
      assertThatThrownBy(() -> client.admin().recover(outdated))
          .hasMessageContaining("a disk that the plan gives up");
    }
  }

  /// Node 3 stays down, so the recovery waits.
  private String confirmAndRestartOnly(ServerProcess asked) throws Exception {
    String planId;
    try (var client = clientOf(asked)) {
      planId = client.admin().recover(client.admin().planRecovery().planId()).planId();
    }
    cluster.node(3).awaitEnd();
    asked.awaitEnd();
    asked.restartIfItSaid("the recovery");
    awaitSinceLastExit(asked, "the recovery waits");
    return planId;
  }

  private static void awaitResumed(ServerProcess... survivors) {
    for (ServerProcess node : survivors) {
      awaitSinceLastExit(node, " serves ");
    }
  }

  private static void awaitSinceLastExit(ServerProcess node, String words) {
    await()
        .atMost(PATIENCE)
        .until(() ->
            node.output().reversed().stream()
                .takeWhile(line -> !line.startsWith("ringhold: "))
                .anyMatch(line -> line.contains(words)));
  }

  /// The three nodes are those of the meta group.
  @Test
  void fiveNodesLoseThreeAndThePlanNamesTheShardsThatAreGone() throws Exception {
    cluster = clusters.running(5, 5, Timeouts.FULL);
    List<String> lost = List.of("node-0", "node-1", "node-2");
    Map<String, Long> versions = new HashMap<>();
    ClusterMap map;
    try (var client = cluster.client(PATIENCE)) {
      change(client.admin().access(), epoch -> client.admin().splitShard(1, epoch));
      patiently().until(() -> client.admin().isSettled().known());
      gatherShardZeroOn(lost, client);
      for (int i = 0; i < 100; i++) {
        versions.put(
            "key" + i, client.put("", ("key" + i).getBytes(UTF_8), KEY, Condition.NONE).version());
      }
      assertThat(ReplicaComparison.of(cluster).differences()).isEmpty();
      map = client.clusterMap();
    }
    List<Integer> gone = shardsWithLost(map, lost, 3);
    List<Integer> whole = shardsWithLost(map, lost, 1);
    for (String node : lost) {
      restartEmpty(cluster.node(node));
    }

    try (var client = clientOf(cluster.node(4))) {
      Recovery plan = client.admin().planRecovery();
      assertThat(plan.lost()).isEqualTo(lost);
      assertThat(shardsThatLose(Recovery.Loss.EVERYTHING, plan)).contains(0).isEqualTo(gone);
      assertThat(shardsThatLose(Recovery.Loss.NOTHING, plan)).isNotEmpty().isEqualTo(whole);
      // A shard with a majority takes writes after the dry run.
      for (String key : List.copyOf(versions.keySet())) {
        if (whole.contains(map.shardOf(key.getBytes(UTF_8)))) {
          versions.put(key, client.put("", key.getBytes(UTF_8), KEY, Condition.NONE).version());
        }
      }
      client.admin().recover(plan.planId());
    }
    awaitWhole(cluster::client);

    try (var client = cluster.client(PATIENCE)) {
      versions.forEach((name, version) -> {
        byte[] key = name.getBytes(UTF_8);
        assertThat(
                client.get("", key, ReadLevel.LINEARIZABLE).entry().map(entry -> entry.version()))
            .isEqualTo(gone.contains(map.shardOf(key)) ? Optional.empty() : Optional.of(version));
        assertThat(client.put("", key, KEY, Condition.NONE).version())
            .isGreaterThan(Collections.max(versions.values()));
      });
      assertThat(client.count("", ScanRange.all())).isEqualTo(versions.size());
    }
  }

  private void gatherShardZeroOn(List<String> nodes, KvClient client) {
    List<String> holders = client.clusterMap().shards().getFirst().replicas();
    var takers = nodes.stream().filter(node -> !holders.contains(node)).iterator();
    for (String from : holders.stream().filter(node -> !nodes.contains(node)).toList()) {
      String to = takers.next();
      change(client.admin().access(), epoch -> client.admin().moveShard(0, from, to, epoch));
      patiently().until(() -> client.admin().isSettled().known());
    }
  }

  private static List<Integer> shardsWithLost(ClusterMap map, List<String> lost, int replicas) {
    return map.shards().stream()
        .filter(shard -> shard.replicas().stream().filter(lost::contains).count() == replicas)
        .map(ClusterMap.Shard::shard)
        .toList();
  }

  private static List<Integer> shardsThatLose(Recovery.Loss loss, Recovery plan) {
    return plan.shards().stream()
        .filter(shard -> shard.loss() == loss)
        .map(Recovery.Shard::shard)
        .toList();
  }

  /// The survivor has missed the last write, whose version must not be given out again.
  private void recoverWithoutTwoDisks() throws Exception {
    cluster = clusters.three(1);
    ServerProcess survivor = cluster.node(2);
    survivor.kill();
    long lostVersion;
    try (var client = cluster.client(PATIENCE)) {
      lostVersion = client.put("", KEY, "lost".getBytes(UTF_8), Condition.NONE).version();
    }
    cluster.kill();
    survivor.start();
    survivor.awaitServing();
    try (var client = clientOf(survivor)) {
      client.admin().recover(client.admin().planRecovery().planId());
    }
    patiently().until(survivor::isReady);
    try (var client = clientOf(survivor)) {
      assertThat(client.put("", KEY, "new".getBytes(UTF_8), Condition.NONE).version())
          .isGreaterThan(lostVersion);
    }
  }

  private static void assertRefused(ServerProcess old) throws InterruptedException {
    int linesBefore = old.output().size();
    old.start();
    assertThat(old.awaitEnd()).isEqualTo(1);
    assertThat(old.output().stream().skip(linesBefore))
        .anyMatch(line -> line.contains("was recovered without this disk"))
        .noneMatch(line -> line.contains(" serves "));
  }

  private static KvClient clientOf(ServerProcess node) {
    return KvClient.connect(
        KvClientOptions.to(ProcessCluster.endpoint(node)).withDeadline(PATIENCE));
  }

  private static void restartEmpty(ServerProcess node) throws InterruptedException {
    node.kill();
    Clusters.delete(node.dataDirectory());
    node.start();
  }

  /// Meanwhile it restarts the nodes that exit for the recovery, as Kubernetes would.
  private ConditionFactory patiently() {
    return await()
        .atMost(PATIENCE.multipliedBy(3))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(KvException.class)
        .failFast(() -> {
          cluster.nodes().forEach(node -> node.restartIfItSaid("the recovery"));
          return false;
        });
  }

  private void awaitWhole(Supplier<KvClient> connect) {
    patiently()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          try (var client = connect.get()) {
            ClusterHealth health = client.admin().health().known();
            return health.level() == ClusterHealth.Level.WHOLE
                && health.shards().stream().allMatch(shard -> shard.replicas().size() == 3)
                && client.admin().isSettled().known();
          }
        });
  }

  /// The records of the file that `E2E_DATA` names, or made-up ones.
  private static InputStream records() throws IOException {
    if (System.getenv("E2E_DATA") instanceof String file && !file.isEmpty()) {
      InputStream records = Files.newInputStream(Path.of(file));
      return file.endsWith(".gz") ? new GZIPInputStream(records) : records;
    }
    String lines =
        IntStream.range(0, 5_000)
            .mapToObj(i -> "{\"key\":\"pkg/%d\",\"value\":%d}\n".formatted(i, i))
            .collect(Collectors.joining());
    return new ByteArrayInputStream(lines.getBytes(UTF_8));
  }

  private byte[] exportHash() throws Exception {
    Output export = kv("export");
    assertThat(export.exitCode()).isZero();
    List<String> lines = export.text().lines().filter(line -> line.startsWith("{\"key\"")).toList();
    assertThat(lines.size()).isGreaterThan(5_000);
    return MessageDigest.getInstance("SHA-256").digest(String.join("\n", lines).getBytes(UTF_8));
  }

  private record Output(int exitCode, String text) {}

  private Output kv(String... words) {
    return kv(InputStream.nullInputStream(), words);
  }

  private Output kv(InputStream in, String... words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var environment =
        Map.of(
            "RINGHOLD_ENDPOINTS",
            ProcessCluster.endpoint(cluster.node(2)),
            "RINGHOLD_CACERT",
            files.resolve("ca.crt").toString(),
            "RINGHOLD_CERT",
            files.resolve("admin.crt").toString(),
            "RINGHOLD_CERT_KEY",
            files.resolve("admin.key").toString());
    var console =
        new Console(
            in, out, new PrintStream(err, true, UTF_8), false, false, "kv", files, environment);
    int exitCode =
        new Cli(console)
            .run(
                Stream.concat(Stream.of(words), Stream.of("--json", "--timeout=60s"))
                    .toArray(String[]::new));
    return new Output(exitCode, out.toString(UTF_8) + err.toString(UTF_8));
  }
}
