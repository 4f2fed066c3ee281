package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.CaBundleCopy;
import io.ringhold.operator.objects.KubeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads Kubernetes objects for a reconciliation, live or cached. Callers must not modify them.
sealed interface KubeReader permits LiveKubeReader, CachedKubeReader {
  /// @param namespace null for a cluster-scoped kind
  <R extends HasMetadata> @Nullable R get(Class<R> kind, @Nullable String namespace, String name);

  /// Returns a Service, or null. A cached reader finds it only if it has the operator's label, and
  /// so needs no request to say that there is none.
  @Nullable Service labelledService(String namespace, String name);

  /// The pods with the cluster's labels, ordered by name.
  List<Pod> pods(KvCluster cluster);

  /// The claims that the cluster's stateful set would use, ordered by name.
  List<PersistentVolumeClaim> claims(KvCluster cluster);

  List<KubeView.Machine> machines();

  /// Returns the ConfigMaps with the cluster's CAs in the application namespaces of its KvUsers.
  List<CaBundleCopy> authorityCopies(KvCluster cluster);

  /// JSON that the API server has at a path; `{}` if there is none.
  String document(String path);
}
