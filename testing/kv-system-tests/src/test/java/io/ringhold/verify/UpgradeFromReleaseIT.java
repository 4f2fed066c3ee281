package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.client.ClusterHealth;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.fixtures.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A running cluster of a release becomes one of today's build, node by node and under load.
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run on a machine builds the release
class UpgradeFromReleaseIT {
  private static final int WRITERS = 8;

  /// Are acknowledged before the first node stops, and after each one is back.
  private static final int WRITES_PER_STEP = 500;

  @RegisterExtension final Clusters clusters = new Clusters();

  @ParameterizedTest
  @MethodSource("io.ringhold.verify.Release#toUpgradeFrom")
  void noAcknowledgedWriteIsLost(Release release) throws Exception {
    long seed = Seeds.next("UpgradeFromReleaseIT");
    Path released = release.server();
    ProcessCluster cluster = clusters.prepare(3, 4);
    cluster.nodes().forEach(node -> node.use(released));
    cluster.undoInit();
    cluster.start();
    var log = new AcknowledgedWrites();
    try (var client = cluster.client();
        var writers = new CheckingWriters(client, log)) {
      FeatureLevel.awaitCommon(client);
      writers.start(WRITERS, Integer.MAX_VALUE, seed);
      awaitWritesAndHealth(client, log);
      for (ServerProcess node : cluster.nodes()) {
        node.stop();
        node.use(ServerProcess.packaged());
        node.start();
        node.awaitReady();
        awaitWritesAndHealth(client, log);
      }
      FeatureLevel.awaitCommon(client);
      awaitWritesAndHealth(client, log);
      writers.end();
      writers.join();

      System.out.printf(
          "UpgradeFromReleaseIT from %s: %d acknowledged, %d refused, %d unknown; longest pause %s%n",
          release, log.acknowledged(), log.refused(), log.unknown(), log.longestPause());
      var found = patiently().until(writers::everything, _ -> true);
      assertThat(log.contradictions(found)).isEmpty();
      var replicas = ReplicaComparison.of(cluster);
      assertThat(replicas.differences()).isEmpty();
      assertThat(replicas.replicas()).containsOnly(3);
      assertThat(replicas.entries()).isEqualTo(found.size());
      assertThat(cluster.nodes()).flatMap(ServerProcess::deaths).isEmpty();
    }
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(KvException.class);
  }

  private static void awaitWritesAndHealth(KvClient client, AcknowledgedWrites log) {
    long enough = log.acknowledged() + WRITES_PER_STEP;
    patiently().until(() -> log.acknowledged() >= enough);
    patiently().until(() -> client.admin().health().known().level() == ClusterHealth.Level.WHOLE);
  }
}
