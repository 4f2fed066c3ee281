package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A cluster is founded only on purpose. The service `init` of compose runs here without Docker.
class FoundingIT {
  private static final Path HOME = Path.of(System.getProperty("ringhold.home", "../.."));
  private static final Path INIT = HOME.resolve("kv-server/init").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final byte[] KEY = "key".getBytes(UTF_8);

  @RegisterExtension final Clusters clusters = new Clusters();

  private record Ended(int exitCode, String output) {}

  @Test
  void anEmptiedDirectoryWaitsAndNoRunningClientTakesItsSuccessorForItsOwn(@TempDir Path volume)
      throws Exception {
    ProcessCluster cluster = clusters.prepare(1, 1);
    ServerProcess node = cluster.node(0);
    Path data = node.dataDirectory();
    cluster.undoInit();
    runInitOfCompose(data, volume);
    cluster.start();
    try (KvClient client = cluster.client(PATIENCE)) {
      client.put("", KEY, KEY, Condition.NONE);
      assertThat(init(data, Map.of()).output()).contains("belongs to a cluster already");
      // This is the first `up` on volumes from before the service existed.
      Files.delete(volume.resolve("done"));
      runInitOfCompose(data, volume);
      assertThat(data.resolve("init")).doesNotExist();
      assertThat(probe(node, "/q/metrics", "evil.example")).contains(" 403 ");

      node.kill();
      Clusters.delete(data);
      runInitOfCompose(data, volume);
      node.start();
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> probe(node, "/q/health/ready", "localhost").contains("kv-server init"));
      assertThat(node.isReady()).isFalse();
      assertThat(node.output()).anyMatch(line -> line.contains("kv-server init"));

      assertThat(init(data, Map.of()).exitCode()).isZero();
      node.awaitReady();
      assertThatThrownBy(() -> client.put("", KEY, KEY, Condition.NONE))
          .hasMessageContaining("no recovery of this client's cluster");
    }
    try (KvClient client = cluster.client(PATIENCE)) {
      assertThat(client.get("", KEY, ReadLevel.LINEARIZABLE).entry()).isEmpty();
    }
  }

  @Test
  void initChangesNothingWhereItIsMistaken(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    var second = Map.of("RINGHOLD_NODE", "b", "RINGHOLD_MEMBERS", "a=h:1/h:2,b=h:3/h:4");
    assertRefused(init(data, second), 1, "only a, the first of ringhold.members");
    assertRefused(run(List.of(INIT.toString()), Map.of()), 2, "no data directory");
    assertRefused(run(List.of(INIT.toString(), "--force"), Map.of()), 2, "unknown argument");
    assertThat(data).doesNotExist();

    Files.writeString(directory.resolve("letters.txt"), "dear diary");
    assertRefused(init(directory, Map.of()), 1, "is not empty (letters.txt");
    assertThat(directory.resolve("init")).doesNotExist();
  }

  private static void assertRefused(Ended ended, int exitCode, String why) {
    assertThat(ended.output()).contains(why);
    assertThat(ended.exitCode()).isEqualTo(exitCode);
  }

  private static void runInitOfCompose(Path data, Path volume) throws Exception {
    JsonNode compose = new YAMLMapper().readTree(HOME.resolve("deploy/compose.yaml").toFile());
    List<String> command =
        compose
            .at("/services/init/entrypoint")
            .valueStream()
            .map(word ->
                word.asText()
                    .replace("/var/tmp", volume.toString())
                    .replace("/data/ringhold", data.toString())
                    .replace("kv-server init", "'" + INIT + "'"))
            .toList();
    Ended ended = run(command, Map.of("RINGHOLD_DATA_DIR", data.toString()));
    assertThat(ended.exitCode()).as(ended.output()).isZero();
  }

  private static Ended init(Path data, Map<String, String> settings) throws Exception {
    return run(List.of(INIT.toString(), "-Dringhold.data-dir=" + data), settings);
  }

  private static Ended run(List<String> command, Map<String, String> settings) throws Exception {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("RINGHOLD_"));
    builder.environment().putAll(settings);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), output);
  }

  /// The JDK's HTTP clients do not let a caller set `Host`.
  private static String probe(ServerProcess node, String path, String host) throws IOException {
    int port = Integer.parseInt(node.environment().getOrDefault("RINGHOLD_MANAGEMENT_PORT", ""));
    try (var socket = new Socket(node.host(), port)) {
      String request = "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n".formatted(path, host);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
