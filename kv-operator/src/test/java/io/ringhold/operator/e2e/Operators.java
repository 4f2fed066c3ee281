package io.ringhold.operator.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;

/// What can happen to the operator, which is installed as `kv-operator` in a namespace of that
/// name.
final class Operators {
  private static final String NAME = "kv-operator";

  private Operators() {}

  static List<Pod> pods(KubernetesClient client) {
    return client
        .pods()
        .inNamespace(NAME)
        .withLabel("app.kubernetes.io/name", NAME)
        .list()
        .getItems();
  }

  static Lease lease(KubernetesClient client) {
    return client.leases().inNamespace(NAME).withName(NAME).require();
  }

  static void scale(KubernetesClient client, int replicas) {
    client.apps().deployments().inNamespace(NAME).withName(NAME).scale(replicas);
  }

  static void takeLease(KubernetesClient client) {
    client.leases().inNamespace(NAME).withName(NAME).delete();
  }
}
