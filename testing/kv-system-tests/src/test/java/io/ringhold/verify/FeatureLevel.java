package io.ringhold.verify;

import static org.awaitility.Awaitility.await;

import io.ringhold.client.ClusterState;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import java.time.Duration;

/// A cluster's feature level rises a moment after its nodes are ready.
final class FeatureLevel {
  private FeatureLevel() {}

  /// Until the cluster uses all that its nodes understand.
  static void awaitCommon(KvClient client) {
    await("the feature level to rise")
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsInstanceOf(KvException.class)
        .until(() -> isCommon(client.admin().cluster().known()));
  }

  /// A node has no version until it has said what it understands.
  private static boolean isCommon(ClusterState state) {
    return state.members().stream()
        .allMatch(node -> !node.version().isEmpty() && node.featureLevel() == state.featureLevel());
  }
}
