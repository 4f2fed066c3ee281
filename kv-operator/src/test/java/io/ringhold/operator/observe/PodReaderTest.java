package io.ringhold.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PodReaderTest {
  @Test
  void theLastExitCodeIsThatOfTheServer() {
    var neverExited = new ContainerStatusBuilder().withName(ResourceNames.CONTAINER).build();
    assertThat(lastExitCode(exited("sidecar", 2), exited(ResourceNames.CONTAINER, 1))).isEqualTo(1);
    assertThat(lastExitCode(exited("sidecar", 1), neverExited)).isZero();
    assertThat(lastExitCode()).isZero();
  }

  /// With a tag that has moved, the restarted container can run a server that needs the variable.
  @ParameterizedTest
  @CsvSource({
    "TZ, 1, false, true",
    "TZ, 1, true, false",
    "TZ, 0, false, false",
    "RINGHOLD_ALLOW_UNAUTHENTICATED, 1, false, false",
    "RINGHOLD_TLS_DIR, 1, false, false"
  })
  void aPlaintextPodThatRestartsWithoutTheVariableIsOutdatedAndStuck(
      String variable, int restarts, boolean started, boolean isRenewed) {
    var server =
        new ContainerStatusBuilder()
            .withName(ResourceNames.CONTAINER)
            .withRestartCount(restarts)
            .withStarted(started)
            .build();
    KubeView.Pod pod = read(variable, server);
    assertThat(pod.stuck() != null).isEqualTo(isRenewed);
    assertThat(pod.revision()).isEqualTo(isRenewed ? "" : "current");
  }

  private static ContainerStatus exited(String name, int code) {
    return new ContainerStatusBuilder()
        .withName(name)
        .withNewLastState()
        .withNewTerminated()
        .withExitCode(code)
        .endTerminated()
        .endLastState()
        .build();
  }

  private static int lastExitCode(ContainerStatus... containers) {
    return read("TZ", containers).lastExitCode();
  }

  private static KubeView.Pod read(String variable, ContainerStatus... containers) {
    return PodReader.read(
        new PodBuilder()
            .withNewMetadata()
            .withName("orders-0")
            .withCreationTimestamp("2026-01-01T00:00:00Z")
            .addToAnnotations(ResourceNames.REVISION, "current")
            .endMetadata()
            .withNewSpec()
            .addNewContainer()
            .withName(ResourceNames.CONTAINER)
            .addToEnv(new EnvVar(variable, "true", null))
            .endContainer()
            .endSpec()
            .withNewStatus()
            .withContainerStatuses(containers)
            .endStatus()
            .build());
  }
}
