package io.ringhold.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;

/// Runs a command with a k3s of its own, for `deploy/e2e`. The command gets `KUBECONFIG`, and the
/// container's id in `RINGHOLD_E2E_K3S`.
final class OnK3s {
  private static final DockerImageName IMAGE = DockerImageName.parse("rancher/k3s:v1.34.1-k3s1");

  private OnK3s() {}

  public static void main(String[] command) throws IOException, InterruptedException {
    System.exit(run(new ProcessBuilder(command).inheritIO()));
  }

  private static int run(ProcessBuilder command) throws IOException, InterruptedException {
    Path config = Files.createTempFile("k3s-", ".yaml");
    config.toFile().deleteOnExit();
    try (var k3s = new K3sContainer(IMAGE)) {
      k3s.withStartupTimeout(Duration.ofMinutes(3)).start();
      Files.writeString(config, k3s.getKubeConfigYaml());
      command.environment().put("KUBECONFIG", config.toString());
      command.environment().put("RINGHOLD_E2E_K3S", k3s.getContainerId());
      return command.start().waitFor();
    }
  }
}
