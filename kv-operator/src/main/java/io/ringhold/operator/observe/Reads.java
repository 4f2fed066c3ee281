package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.AuthorityCopy;
import io.ringhold.operator.objects.Kube;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a round gets the objects of Kubernetes from. Callers must not change them.
sealed interface Reads permits FreshReads, CachedReads {
  /// @param namespace null for a kind that has none
  <R extends HasMetadata> @Nullable R get(Class<R> kind, @Nullable String namespace, String name);

  /// The pods with the cluster's labels, ordered by name.
  List<Pod> pods(KvCluster cluster);

  /// The claims that the cluster's stateful set would use, ordered by name.
  List<PersistentVolumeClaim> claims(KvCluster cluster);

  List<Kube.Machine> machines();

  /// The copies of the cluster's authorities that the applications of its KvUsers have.
  List<AuthorityCopy> authorityCopies(KvCluster cluster);

  /// JSON that the API server has at a path; `{}` if there is none.
  String document(String path);
}
