package io.ringhold.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With a script in place of `kv`.
class LocalNodeTest {
  private final Path directory;

  LocalNodeTest(@TempDir Path temporary) throws IOException {
    directory = Files.createDirectory(temporary.resolve("Ada's $files"));
  }

  @Test
  void withoutTheVariableItTakesTheKvOfThePath() throws IOException {
    String kv = kv("echo $2 >>\"$0.calls\"");
    var node =
        LocalNode.start(
            Map.of("KV", "", "PATH", directory + ":" + System.getenv("PATH")), directory);
    node.close();

    assertThat(Path.of(kv + ".calls")).hasContent("up\nstop");
    assertThat(node.directory()).doesNotExist();
  }

  @Test
  void theNodeGetsNeitherTheSettingsNorTheStateOfTheUser() throws IOException {
    String kv =
        kv("echo \"$OTHER,$RINGHOLD_TOKEN,$QUARKUS_HTTP_PORT,$XDG_STATE_HOME\" >\"$0.seen\"");
    var variables =
        Map.of("KV", kv, "OTHER", "kept", "RINGHOLD_TOKEN", "t", "QUARKUS_HTTP_PORT", "1");
    try (var node = LocalNode.start(variables, directory)) {
      assertThat(Path.of(kv + ".seen")).hasContent("kept,,," + node.directory());
    }
  }

  @Test
  void theShellThatCleansUpLeadsItsOwnProcessGroup() throws IOException {
    try (var node = LocalNode.start(Map.of("KV", kv("")), directory)) {
      String pid = Long.toString(node.shell().pid());
      assertThat(Files.readString(Path.of("/proc", pid, "stat")).split(" ", -1)[4]).isEqualTo(pid);
    }
  }

  @Test
  void aMissingKvIsNamed() {
    assertThatThrownBy(() -> LocalNode.start(Map.of("KV", directory + "/absent"), directory))
        .hasMessageContainingAll("absent", "PATH", "variable KV");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aFailedStartSaysWhy() throws IOException {
    String kv = kv("echo needs Java 25 >&2; exit 1");

    assertThatThrownBy(() -> LocalNode.start(Map.of("KV", kv), directory))
        .hasMessage("no Ringhold node was started.\nneeds Java 25");
  }

  @Test
  void aNodeThatDoesNotStopKeepsItsData() throws IOException {
    var node = LocalNode.start(Map.of("KV", kv("[ $2 = up ]")), directory);

    assertThatThrownBy(node::close)
        .hasMessageContaining("kv local down --data " + node.directory());
    assertThat(node.directory()).exists();
  }

  private String kv(String script) throws IOException {
    Path file = Files.writeString(directory.resolve("kv"), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file.toString();
  }
}
