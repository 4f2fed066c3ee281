package io.ringhold.operator.observe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvUser;
import io.ringhold.operator.objects.CaBundleCopy;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads from the Kubernetes API server. No call names a `resourceVersion`, so results are current.
record LiveKubeReader(KubernetesClient client) implements KubeReader {
  /// Limits concurrent list requests: a new machine wakes all clusters, and each list takes memory.
  private static final Semaphore LONG_LISTS = new Semaphore(2, true);

  @Override
  public <R extends HasMetadata> @Nullable R get(
      Class<R> kind, @Nullable String namespace, String name) {
    return namespace == null
        ? client.resources(kind).withName(name).get()
        : client.resources(kind).inNamespace(namespace).withName(name).get();
  }

  @Override
  public @Nullable Service labelledService(String namespace, String name) {
    return get(Service.class, namespace, name);
  }

  @Override
  public List<Pod> pods(KvCluster cluster) {
    return client
        .pods()
        .inNamespace(cluster.getMetadata().getNamespace())
        .withLabels(ResourceNames.selector(cluster))
        .list()
        .getItems();
  }

  /// Finds claims by name alone, as the set's controller does: a backup may have the same labels,
  /// and a claim that a person has brought back may have none.
  @Override
  public List<PersistentVolumeClaim> claims(KvCluster cluster) {
    return inTurn(() ->
        client
            .persistentVolumeClaims()
            .inNamespace(cluster.getMetadata().getNamespace())
            .list()
            .getItems()
            .stream()
            .filter(claim -> ResourceNames.isVolume(cluster, claim.getMetadata().getName()))
            .toList());
  }

  @Override
  public List<KubeView.Machine> machines() {
    return inTurn(
        () -> client.nodes().list().getItems().stream().map(MachineReader::read).toList());
  }

  private static <T> List<T> inTurn(Supplier<List<T>> list) {
    LONG_LISTS.acquireUninterruptibly();
    try {
      return list.get();
    } finally {
      LONG_LISTS.release();
    }
  }

  @Override
  public String document(String path) {
    return requireNonNullElse(client.raw(path), "{}");
  }

  @Override
  public List<CaBundleCopy> authorityCopies(KvCluster cluster) {
    return client
        .resources(KvUser.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .list()
        .getItems()
        .stream()
        .filter(user ->
            !user.isMarkedForDeletion()
                && user.getSpec().cluster.equals(cluster.getMetadata().getName()))
        .flatMap(user -> Optional.ofNullable(user.getSpec().applicationNamespace).stream())
        .distinct()
        .sorted()
        .flatMap(namespace -> copyIn(namespace, cluster).stream())
        .toList();
  }

  private Optional<CaBundleCopy> copyIn(String namespace, KvCluster cluster) {
    try {
      return Optional.ofNullable(get(ConfigMap.class, namespace, ResourceNames.trust(cluster)))
          .filter(copy ->
              ResourceNames.clusterName(cluster)
                  .equals(copy.getMetadata().getAnnotations().get(ResourceNames.OWNER)))
          .map(CaBundleCopy::of);
    } catch (KubernetesClientException e) {
      // The namespace was deleted or is not watched, so the operator keeps no copy there.
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
