package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.verify.NodeEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PowerCutDisksTest {
  @TempDir Path directory;

  @Test
  void aPowerCutTakesWhatWasNotSyncedAndNothingElse() throws Exception {
    assumeTrue(PowerCutDisks.arePossible(), PowerCutDisks.howToGetThem());
    Process writer =
        onDisk(
            """
            echo old > kept; echo old > changed; sync kept changed
            echo new > changed; echo new > added; cat changed added; read _
            """);
    try (var seen = writer.inputReader()) {
      assertThat(List.of(seen.readLine(), seen.readLine())).containsExactly("new", "new");
      Shell.run(PowerCutDisks.cutting(List.of(PowerCutDisks.seenBy(writer.pid(), directory))));
    } finally {
      writer.destroyForcibly().waitFor();
    }
    assertThat(told("cat kept changed; ls"))
        .containsExactly("old", "old", "changed", "kept", "lost+found");
  }

  @Test
  void aKilledProcessLosesNothing() throws Exception {
    assumeTrue(PowerCutDisks.arePossible(), PowerCutDisks.howToGetThem());
    assertThat(told("echo new > added; kill -9 $$")).isEmpty();
    assertThat(told("cat added")).containsExactly("new");
  }

  private List<String> told(String script) throws IOException {
    try (var lines = onDisk(script).inputReader()) {
      return lines.readAllLines();
    }
  }

  private Process onDisk(String script) throws IOException {
    var command = new ArrayList<>(PowerCutDisks.over(NodeEnvironment.loopback()).next().launcher());
    command.addAll(List.of("sh", "-c", "cd \"$RINGHOLD_DATA_DIR\"; " + script));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("RINGHOLD_DATA_DIR", directory.toString());
    return builder.start();
  }
}
