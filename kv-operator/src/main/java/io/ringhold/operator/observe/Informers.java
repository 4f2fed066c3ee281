package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.TransformingItemStore;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ResourceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets up the informers that cache Kubernetes Nodes and the objects with the operator's label.
final class Informers {
  /// The kinds of objects whose changes trigger a reconciliation of their cluster at once.
  private static final List<Class<? extends HasMetadata>> WAKING =
      List.of(Pod.class, PersistentVolumeClaim.class, StatefulSet.class);

  /// The kinds that are cached but trigger no reconciliation. Otherwise the operator would loop
  /// against a controller that reverts its writes.
  private static final List<Class<? extends HasMetadata>> SILENT =
      List.of(Service.class, ConfigMap.class, ServiceAccount.class, PodDisruptionBudget.class);

  /// The page size of the first list request. A whole page is in memory before it is trimmed.
  private static final long PAGE = 100;

  private final Map<Class<?>, List<ItemStore<? extends HasMetadata>>> stores =
      new ConcurrentHashMap<>();

  /// Returns one informer for each kind and namespace. One for several namespaces would give them
  /// the same store, and a list of one namespace would remove the objects of the others.
  List<EventSource<?, KvCluster>> sources(EventSourceContext<KvCluster> context) {
    List<EventSource<?, KvCluster>> sources = new ArrayList<>();
    sources.add(source(Node.class, Constants.WATCH_ALL_NAMESPACES, context));
    for (String namespace : context.getControllerConfiguration().getEffectiveNamespaces()) {
      WAKING.forEach(kind -> sources.add(source(kind, namespace, context)));
      SILENT.forEach(kind -> sources.add(source(kind, namespace, context)));
    }
    return sources;
  }

  private <R extends HasMetadata> EventSource<?, KvCluster> source(
      Class<R> kind, String namespace, EventSourceContext<KvCluster> context) {
    ItemStore<R> store = new TransformingItemStore<R>(Informers::trim);
    stores.computeIfAbsent(kind, _ -> new CopyOnWriteArrayList<>()).add(store);
    var informer =
        InformerEventSourceConfiguration.from(kind, KvCluster.class)
            .withName(kind.getSimpleName() + " in " + namespace)
            .withNamespaces(Set.of(namespace))
            .withFollowControllerNamespacesChanges(false)
            .withItemStore(store)
            .withInformerListLimit(PAGE)
            .withSecondaryToPrimaryMapper(
                object -> WAKING.contains(kind) ? clusterOf(object) : Set.of());
    if (!kind.equals(Node.class)) {
      informer.withLabelSelector(ResourceNames.MANAGED_BY + "=" + ResourceNames.OPERATOR);
    }
    return new InformerEventSource<>(informer.build(), context);
  }

  private static <R extends HasMetadata> R trim(R object) {
    object.getMetadata().setManagedFields(List.of());
    if (object instanceof Node node && node.getStatus() != null) {
      node.getStatus().setImages(List.of());
    }
    return object;
  }

  private static Set<ResourceID> clusterOf(HasMetadata object) {
    String cluster = object.getMetadata().getLabels().get(ResourceNames.INSTANCE);
    return cluster == null
        ? Set.of()
        : Set.of(new ResourceID(cluster, object.getMetadata().getNamespace()));
  }

  boolean watches(Class<?> kind) {
    return stores.containsKey(kind);
  }

  @Nullable HasMetadata get(Class<?> kind, @Nullable String namespace, String name) {
    for (var store : stores.getOrDefault(kind, List.of())) {
      HasMetadata object = store.get(Cache.namespaceKeyFunc(namespace, name));
      if (object != null) {
        return object;
      }
    }
    return null;
  }

  <R extends HasMetadata> Stream<R> all(Class<R> kind) {
    return stores.getOrDefault(kind, List.of()).stream()
        .flatMap(store -> store.values().map(kind::cast));
  }
}
