package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.client.ClusterHealth;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.fixtures.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A running cluster gets TLS node by node.
class LockingIT extends WithUsers {
  @Test
  void nothingIsLostAndInTheEndPlainTextIsRefused() throws Exception {
    makeCertificates(clusters);
    cluster = clusters.three(1);
    var log = new AcknowledgedWrites();
    try (var plain = cluster.client();
        var writers = new CheckingWriters(plain, log)) {
      writers.start(1, Integer.MAX_VALUE, Seeds.next("LockingIT"));
      restartAll("send", plain);
      restartAll("accept", plain);
      writers.end();
      writers.join();
    }
    assertThatThrownBy(() ->
            KvGrpc.newBlockingStub(channel("")).clusterMap(ClusterMapRequest.getDefaultInstance()))
        .hasMessageContaining("UNAUTHENTICATED");

    try (var secure = admin();
        var readers = new CheckingWriters(secure, log)) {
      restartAll("refuse", secure);
      assertThat(log.acknowledged()).isPositive();
      assertThat(log.contradictions(readers.everything())).isEmpty();
    }
    assertThat(TlsIT.plain(TlsIT.port(cluster.node(0), "GRPC"))).isFalse();
    assertThat(TlsIT.plain(TlsIT.port(cluster.node(0), "RAFT"))).isFalse();
  }

  private void restartAll(String plaintext, KvClient client) throws Exception {
    for (ServerProcess node : cluster.nodes()) {
      node.stop();
      node.set("RINGHOLD_TLS_DIR", files.toString());
      node.set("RINGHOLD_PLAINTEXT", plaintext);
      node.start();
      await(node.name() + " with " + plaintext)
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofMillis(250))
          .ignoreExceptionsInstanceOf(KvException.class)
          .until(() -> client.admin().health().known().level() == ClusterHealth.Level.WHOLE);
    }
  }
}
