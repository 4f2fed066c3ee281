package io.ringhold.testing;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import java.time.Duration;

/// Waits for the feature level of a new cluster, which rises a moment after the cluster is ready. A
/// test would be quick enough to be refused in that moment.
final class Features {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

  private Features() {}

  /// Waits until a new one-node cluster has raised its feature level, which watches and locks need.
  static void await(String endpoint) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try (var client = KvClient.connect(KvClientOptions.to(endpoint))) {
      while (!haveRisen(client.admin().cluster())) {
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(
              "the node at %s still refuses watches and locks after %d s. Check that it can reach itself at that address"
                  .formatted(endpoint, TIMEOUT.toSeconds()));
        }
        Thread.sleep(LOOK_AGAIN.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the node at " + endpoint, e);
    }
  }

  // The level rises in one step.
  private static boolean haveRisen(Answer<ClusterState> cluster) {
    return cluster instanceof Answer.Known<ClusterState> known && known.value().featureLevel() > 1;
  }
}
