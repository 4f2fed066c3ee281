package io.ringhold.operator.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.BackupObjects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the readiness probe that the operator gives to the pod of `kv backup follow`.
final class FollowProbeTest {
  private static final String IN_THE_IMAGE = "/opt/ringhold/cli/";
  private static final Path SCRIPTS = Checkout.path("deploy/images/kv-server");
  private static final String VARIABLE = "RINGHOLD_BACKUP_STATUS_FILE";

  private final Path directory;
  private final Path status;

  FollowProbeTest(@TempDir Path directory) {
    this.directory = directory;
    status = directory.resolve("status");
  }

  /// Returns the exit code and the output, for an image that has these scripts.
  private String probe(Path scripts) throws IOException, InterruptedException {
    var cluster = new KvCluster();
    cluster.getMetadata().setName("orders");
    Container kv =
        new BackupObjects(cluster, cluster, new BackupRepository())
            .logShipper(true, null, true)
            .getSpec()
            .getTemplate()
            .getSpec()
            .getContainers()
            .getFirst();
    assertThat(kv.getEnv()).anyMatch(variable -> variable.getName().equals(VARIABLE));
    var command =
        new ProcessBuilder(
            kv.getReadinessProbe().getExec().getCommand().stream()
                .map(word -> word.replace(IN_THE_IMAGE, "./"))
                .toList());
    command.environment().put(VARIABLE, status.toString());
    Process process = command.directory(scripts.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return process.waitFor() + " " + output.strip();
  }

  @Test
  void thePodIsReadyOnlyWhileItsNewestMomentCanBeRestored() throws Exception {
    assertThat(probe(SCRIPTS)).startsWith("1 ").contains("first upload");

    Files.writeString(status, "nothing is restorable after a gap\n");
    assertThat(probe(SCRIPTS)).isEqualTo("1 nothing is restorable after a gap");

    Files.writeString(status, "restorable\n");
    assertThat(probe(SCRIPTS)).startsWith("0 ");

    Files.setLastModifiedTime(status, FileTime.from(Instant.now().minusSeconds(125)));
    assertThat(probe(SCRIPTS)).startsWith("1 ").contains("for 2 minutes");
  }

  @Test
  void onlyAnOlderImageIsReadyWithoutAStatus() throws Exception {
    assertThat(probe(directory)).startsWith("0 ");
    assertThat(Checkout.text("deploy/images/kv-server/Dockerfile"))
        .containsPattern("COPY --chmod=755 .*/follow-ready.* " + IN_THE_IMAGE + "\n");
  }
}
