package io.ringhold.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.cli.Consoles;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTest {
  @TempDir Path path;

  @Test
  void isReadAsItWasWritten() throws Exception {
    Cluster cluster = Cluster.of(3, 7400);
    cluster = cluster.with(cluster.node(1).started(new NodeProcess(4711, 1_700_000_000_000L, "")));
    cluster =
        cluster.with(
            cluster
                .node(2)
                .started(new NodeProcess(4712, 1_700_000_000_001L, "boot/17"))
                .stoppedOnPurpose());

    assertThat(Cluster.parse(cluster.toJson().toString())).isEqualTo(cluster);
  }

  @Test
  void tellsEveryServerWhereAllAre() {
    var cluster = Cluster.of(2, 9000);
    assertThat(cluster.founderMembers())
        .isEqualTo("node-0=127.0.0.1:9000/127.0.0.1:9100,node-1=127.0.0.1:9001/127.0.0.1:9101");
  }

  @Test
  void nodesComeAndGoAndFoundersStayNamed() throws Exception {
    var cluster = Cluster.of(3, 9000).with(Cluster.Node.fresh(4)).without(1);
    assertThat(cluster.nodes()).extracting(Cluster.Node::number).containsExactly(0, 2, 4);
    assertThat(cluster.founderMembers()).contains("node-0=", "node-1=", "node-2=");
    assertThat(cluster.seedMembers(cluster.node(4)))
        .isEqualTo("node-0=127.0.0.1:9000/127.0.0.1:9100,node-2=127.0.0.1:9002/127.0.0.1:9102");
    assertThat(cluster.replication()).isEqualTo(3);
    assertThat(Cluster.parse(cluster.toJson().toString())).isEqualTo(cluster);

    var upgraded = cluster.with(cluster.node(2).running("/a/checkout"));
    assertThat(Cluster.parse(upgraded.toJson().toString())).isEqualTo(upgraded);
  }

  @Test
  void aFounderOnAnEmptyDiskJoinsTheNodesThatCameLater() throws IOException {
    var directory = new ClusterDirectory(path);
    var cluster = Cluster.of(3, 9000).with(Cluster.Node.fresh(3));
    store("node-1", "identity", "cluster");
    store("node-2", "cluster");
    assertThat(directory.startsAsFounder(cluster, cluster.node(0))).isTrue();

    store("node-3", "identity", "cluster");
    assertThat(cluster.nodes())
        .filteredOn(node -> directory.startsAsFounder(cluster, node))
        .containsExactly(cluster.node(1));
  }

  @Test
  void onlyANewClusterMayBeFounded() throws IOException {
    var directory = new ClusterDirectory(path);
    var cluster = Cluster.of(2, 9000);
    directory.found(cluster);
    assertThat(path.resolve("node-0/init")).isEmptyFile();
    directory.requireData(cluster);

    directory.wipe(cluster.node(0));
    store("node-1", "identity", "cluster");
    directory.requireData(cluster);

    directory.wipe(cluster.node(1));
    assertThatThrownBy(() -> directory.requireData(cluster))
        .hasMessageContaining("have lost their data, so no node was started");
  }

  private void store(String node, String... files) throws IOException {
    for (String file : files) {
      Files.createFile(Files.createDirectories(path.resolve(node)).resolve(file));
    }
  }

  @Test
  void anOlderDescriptionNamesFoundersAlone() throws Exception {
    var older = "{\"base_port\":7400,\"nodes\":[{\"node\":\"node-0\"},{\"node\":\"node-1\"}]}";
    assertThat(Cluster.parse(older)).isEqualTo(Cluster.of(2, 7400));
  }

  @Test
  void numbersAreNotGivenTwice() throws IOException {
    var directory = new ClusterDirectory(path);
    assertThat(directory.unusedNumber(Cluster.of(3, 9000).without(1))).isEqualTo(3);
    Files.createDirectories(path.resolve("node-3"));
    assertThat(directory.unusedNumber(Cluster.of(3, 9000).with(Cluster.Node.fresh(4))))
        .isEqualTo(5);
  }

  @Test
  void aNodeIsNamedByItsNumberOrName() {
    var cluster = Cluster.of(3, 9000).with(Cluster.Node.fresh(14)).without(1);
    assertThat(DataOption.node("14", cluster)).isEqualTo(14);
    assertThat(DataOption.node("node-2", cluster)).isEqualTo(2);
    assertThatThrownBy(() -> DataOption.node("1", cluster))
        .hasMessage("there is no node 1; the nodes are 0, 2, 14");
  }

  @Test
  void aWipedNodeKeepsItsLogAlone() throws IOException {
    var directory = new ClusterDirectory(path);
    var node = Cluster.Node.fresh(2);
    Files.createDirectories(directory.dataOf(node).resolve("raft").resolve("deep"));
    Files.writeString(directory.dataOf(node).resolve("store"), "id");
    Files.createDirectories(directory.logOf(node).getParent());
    Files.writeString(directory.logOf(node), "words");

    directory.wipe(node);

    try (var left = Files.list(directory.dataOf(node))) {
      assertThat(left).containsExactly(directory.logOf(node).getParent());
    }
    assertThat(directory.logOf(node)).hasContent("words");
  }

  @Test
  void aDeadProcessIsACrashUnlessItWasStoppedOnPurpose() throws Exception {
    Process process = sleeping();
    Cluster.Node node = Cluster.Node.fresh(0).started(NodeProcess.of(process.toHandle()));
    assertThat(node.isRunning()).isTrue();

    process.destroyForcibly().waitFor();

    assertThat(node.isRunning()).isFalse();
    assertThat(node.isCrashed()).isTrue();
    assertThat(node.stoppedOnPurpose().isCrashed()).isFalse();
  }

  /// Whatever was written down by the clock moves when the clock is set.
  @ParameterizedTest
  @ValueSource(longs = {-16_000, 16_000, 86_400_000})
  void aServerIsKnownAgainAfterTheClockWasSet(long byMillis) throws Exception {
    Process process = sleeping();
    try {
      Cluster cluster = Cluster.of(1, 7400);
      cluster = cluster.with(cluster.node(0).started(NodeProcess.of(process.toHandle())));
      String writtenBefore =
          Pattern.compile("(?<=\"started_at_millis\":)\\d+")
              .matcher(cluster.toJson().toString())
              .replaceAll(time -> Long.toString(Long.parseLong(time.group()) - byMillis));

      Cluster.Node node = Cluster.parse(writtenBefore).node(0);

      assertThat(node.isRunning()).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void aDescriptionFromBeforeBootsWereWrittenDownStillLeadsToItsServers() throws Exception {
    Process process = sleeping();
    try {
      long startedAtMillis = NodeProcess.of(process.toHandle()).startedAtMillis();
      String older =
          "{\"base_port\":7400,\"founders\":1,\"nodes\":[{\"node\":\"node-0\",\"pid\":%d,\"started_at_millis\":%d,\"stopped\":false}]}"
              .formatted(process.pid(), startedAtMillis);

      assertThat(Cluster.parse(older).node(0).isRunning()).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "another boot/1"})
  void aProcessThatOnlyInheritedTheNumberIsNotTouched(String started) throws Exception {
    Process innocent = sleeping();
    try {
      var recycled =
          new NodeProcess(
              innocent.pid(),
              NodeProcess.of(innocent.toHandle()).startedAtMillis() - 60_000,
              started);

      assertThat(recycled.isAlive()).isFalse();
      recycled.kill();
      recycled.terminate();

      assertThat(recycled.awaitEnd(Duration.ZERO)).isTrue();
      assertThat(innocent.isAlive()).isTrue();
    } finally {
      innocent.destroyForcibly().waitFor();
    }
  }

  @Test
  void changesFollowEachOther() throws Exception {
    var directory = new ClusterDirectory(path);
    directory.found(Cluster.of(9, 7400));
    var threads =
        IntStream.range(0, 9)
            .mapToObj(i ->
                Thread.ofVirtual()
                    .start(() ->
                        directory.update(
                            c -> c.with(c.node(i).started(new NodeProcess(i + 1, 1, ""))))))
            .toList();
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(directory.read().nodes()).noneMatch(node -> node.process() == null);
  }

  @Test
  void aDamagedDescriptionIsSaidNotOverwritten() throws IOException {
    Files.writeString(path.resolve("cluster.json"), "{\"base_port\":7400");

    assertThatThrownBy(() -> new ClusterDirectory(path).read())
        .isInstanceOf(Failure.class)
        .hasMessageContaining("is damaged");
  }

  @Test
  void theLastClusterIsRemembered() {
    Map<String, String> environment = Map.of("XDG_STATE_HOME", path.resolve("state").toString());
    var console = Consoles.recording(environment, new byte[0]).console();
    assertThatThrownBy(() -> ClusterDirectory.of("", console))
        .isInstanceOf(Failure.class)
        .hasMessageContaining("--data DIR");
    assertThat(LastCluster.endpoints(environment)).containsExactly("127.0.0.1:7400");

    var directory = new ClusterDirectory(path.resolve("cluster"));
    directory.found(Cluster.of(2, 9000));
    LastCluster.remember(directory.path(), environment);

    assertThat(ClusterDirectory.of("", console)).isEqualTo(directory);
    assertThat(LastCluster.endpoints(environment))
        .containsExactly("127.0.0.1:9000", "127.0.0.1:9001");
  }

  @Test
  void theServersVerdictComesBeforeItsLastLine() throws IOException {
    Path log = path.resolve("server.log");
    Files.writeString(log, "ringhold: the verdict of an earlier run\n");
    ServerLog words = ServerLog.markStart(log);
    assertThat(words.exitReason()).isEqualTo("it wrote nothing");

    Files.writeString(
        log, "starting\nringhold: the disk is full\nbye\n\n", StandardOpenOption.APPEND);

    assertThat(words.exitReason()).isEqualTo("the disk is full");
  }

  @Test
  void aPlannedExitIsNoCrashButAKillAfterTheNextStartIs() throws Exception {
    Path log = path.resolve("server.log");
    Files.writeString(log, "ringhold: the node stops for the recovery 0123456789abcdef\nbye\n");
    assertThat(new ServerLog(log).asksForRestart()).isTrue();

    ServerLog.markStart(log);
    assertThat(new ServerLog(log).asksForRestart()).isFalse();
  }

  private static Process sleeping() throws IOException {
    return new ProcessBuilder("sleep", "600").start();
  }
}
