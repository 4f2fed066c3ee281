package io.ringhold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Watch;
import java.time.Duration;

/// What a test may expect of its node, however that was started.
final class NewNode {
  private NewNode() {}

  static void assertEmptyAndUsable(String endpoint) {
    byte[] key = "{lock}/visits".getBytes(UTF_8);
    try (var kv = KvClient.connect(KvClientOptions.to(endpoint))) {
      var cluster = ((Answer.Known<ClusterState>) kv.admin().cluster()).value();
      assertThat(cluster.featureLevel())
          .isGreaterThan(1)
          .isEqualTo(cluster.members().get(0).featureLevel());
      assertThat(kv.clusterMap().nodes())
          .extracting(ClusterMap.Node::address)
          .containsExactly(endpoint);
      assertThat(kv.count("default", ScanRange.all())).isZero();
      try (var watch = kv.watch("default", ScanRange.key(key), Watch.FROM_NOW, false);
          var lock = kv.acquire("default", "lock", key, Duration.ofMinutes(1))) {
        assertThat(kv.fenced(lock.fence(), false).increment("default", key, 1).number()).isOne();
        assertThat(watch.next().key()).isEqualTo(key);
      }
    }
  }
}
