package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.ringhold.operator.api.KvCluster;
import java.util.Collections;
import java.util.List;

/// A pod's stage in the rolling migration from plaintext to TLS. Pods that are one stage apart can
/// talk to each other.
public enum TlsStage {
  OFF,
  /// The node accepts both TLS and plaintext, and connects to its peers without TLS.
  SEND,
  ACCEPT,
  REFUSE;

  static final String DIRECTORY_VARIABLE = "RINGHOLD_TLS_DIR";
  static final String PLAINTEXT_VARIABLE = "RINGHOLD_PLAINTEXT";

  static TlsStage goal(KvCluster cluster) {
    var tls = cluster.getSpec().tls;
    if (tls == null) {
      return OFF;
    }
    return tls.allowPlaintext ? ACCEPT : REFUSE;
  }

  /// Returns the stage for new pods: the spec's, but at most one after `lowest`, the earliest stage
  /// that a pod is still in.
  public static TlsStage next(KvCluster cluster, TlsStage lowest) {
    TlsStage allowed =
        switch (lowest) {
          case OFF -> SEND;
          case SEND -> ACCEPT;
          case ACCEPT, REFUSE -> REFUSE;
        };
    return Collections.min(List.of(goal(cluster), allowed));
  }

  public static TlsStage of(PodSpec pod) {
    if (StatefulSets.variable(pod, DIRECTORY_VARIABLE).isEmpty()) {
      return OFF;
    }
    return switch (StatefulSets.variable(pod, PLAINTEXT_VARIABLE).orElse("")) {
      case "SEND" -> SEND;
      case "ACCEPT" -> ACCEPT;
      default -> REFUSE;
    };
  }
}
