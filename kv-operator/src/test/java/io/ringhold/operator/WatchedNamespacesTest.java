package io.ringhold.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.javaoperatorsdk.operator.Operator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.operator.access.KvKeyspaceReconciler;
import io.ringhold.operator.observe.ApiServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The real informers, with the operator's own setting for their errors.
final class WatchedNamespacesTest {
  private final ApiServer kubernetes = new ApiServer();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Operator operator;
  private final WatchedNamespaces readiness;

  WatchedNamespacesTest() throws IOException {
    var settings = new Properties();
    try (var in = Files.newInputStream(Path.of("src/main/resources/application.properties"))) {
      settings.load(in);
    }
    boolean stops =
        Boolean.parseBoolean(
            settings.getProperty(
                "quarkus.operator-sdk.stop-on-informer-error-during-startup", "true"));
    operator =
        new Operator(with ->
            with.withKubernetesClient(kubernetes.client())
                .withCloseClientOnStop(false)
                .withStopOnInformerErrorDuringStartup(stops)
                .withCacheSyncTimeout(Duration.ofMillis(100))
                .withInformerStoppedHandler((_, _) -> {}));
    readiness = new WatchedNamespaces(operator, meters);
    Converged.prepare(kubernetes);
    kubernetes.refuse("/namespaces/gone/", 403, "forbidden");
  }

  @AfterEach
  void end() {
    operator.stop();
    kubernetes.close();
  }

  @Test
  void aForbiddenNamespaceIsReportedAndTheOthersAreReconciled() throws IOException {
    kubernetes.put("kvclusters", Converged.of("shop", "orders").cluster());
    start("shop", "gone");

    until(() -> !kubernetes.applied.isEmpty() && readiness.call().getStatus() == Status.UP);
    assertThat(watched("shop")).isOne();
    assertThat(watched("gone")).isZero();
  }

  @Test
  void anOperatorThatCanWatchNoNamespaceIsNotReady() {
    start("gone");
    assertThat(readiness.call().getStatus()).isEqualTo(Status.DOWN);
  }

  @Test
  void anOperatorForAllNamespacesIsReadyOnceItHasStarted() {
    assertThat(readiness.call().getStatus()).isEqualTo(Status.DOWN);
    start("JOSDK_ALL_NAMESPACES");
    until(() -> readiness.call().getStatus() == Status.UP);
  }

  @Test
  void clustersAreReconciledWithoutTheDefinitionOfKeyspaces() throws IOException {
    kubernetes.refuse("/kvkeyspaces", 404, "the server could not find the requested resource");
    kubernetes.put("kvclusters", Converged.of("shop", "orders").cluster());
    operator.register(new KvKeyspaceReconciler(kubernetes.client()));
    start("JOSDK_ALL_NAMESPACES");

    until(() -> !kubernetes.applied.isEmpty() && readiness.call().getStatus() == Status.UP);
  }

  private void start(String... namespaces) {
    operator.register(
        new KvClusterReconciler(kubernetes.client(), meters, Optional.empty()),
        settings -> settings.settingNamespaces(namespaces));
    operator.start();
  }

  private double watched(String namespace) {
    return meters
        .get("ringhold_operator_namespace_watched")
        .tag("namespace", namespace)
        .gauge()
        .value();
  }

  private static void until(Callable<Boolean> condition) {
    await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
