package io.ringhold.operator.observe;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.CaBundleCopy;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.TlsObjects;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads Kubernetes objects from the informers and from cached API server responses, and never
/// sends a list request. Any result may be stale.
final class CachedKubeReader implements KubeReader {
  /// How long objects without an informer are cached. An informer would have to list all Secrets.
  private static final Duration OBJECTS_KEPT = Duration.ofMinutes(1);

  /// How long the token issuer's documents are cached. It is short, so new keys soon reach nodes.
  private static final Duration DOCUMENTS_KEPT = Duration.ofSeconds(10);

  private record Key(Class<?> kind, @Nullable String namespace, String name) {}

  private final Informers informers;
  private final LiveKubeReader live;
  private final Cache<Key, HasMetadata> objects;
  private final Cache<String, String> documents;

  CachedKubeReader(Informers informers, LiveKubeReader live, InstantSource clock) {
    this.informers = informers;
    this.live = live;
    Ticker ticker =
        new Ticker() {
          @Override
          public long read() {
            return TimeUnit.MILLISECONDS.toNanos(clock.millis());
          }
        };
    objects = CacheBuilder.newBuilder().ticker(ticker).expireAfterWrite(OBJECTS_KEPT).build();
    documents = CacheBuilder.newBuilder().ticker(ticker).expireAfterWrite(DOCUMENTS_KEPT).build();
  }

  /// Returns the cached object, or else asks the API server, as informers miss unlabelled objects.
  @Override
  public <R extends HasMetadata> @Nullable R get(
      Class<R> kind, @Nullable String namespace, String name) {
    Key key = new Key(kind, namespace, name);
    boolean watched = informers.watches(kind);
    HasMetadata known = watched ? informers.get(kind, namespace, name) : objects.getIfPresent(key);
    if (known != null) {
      return kind.cast(known);
    }
    R found = live.get(kind, namespace, name);
    if (found != null && !watched) {
      objects.put(key, found);
    }
    return found;
  }

  /// Drops a cluster's cached TLS Secrets, so that the next cached read fetches them again.
  void forget(KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    Stream.concat(
            Stream.of(ResourceNames.certificate(cluster)),
            TlsObjects.empty(cluster).stream().map(object -> object.getMetadata().getName()))
        .forEach(name -> objects.invalidate(new Key(Secret.class, namespace, name)));
  }

  @Override
  public @Nullable Service labelledService(String namespace, String name) {
    return (Service) informers.get(Service.class, namespace, name);
  }

  @Override
  public List<Pod> pods(KvCluster cluster) {
    var labels = ResourceNames.selector(cluster).entrySet();
    return beside(cluster, Pod.class)
        .filter(pod -> pod.getMetadata().getLabels().entrySet().containsAll(labels))
        .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
        .toList();
  }

  /// Returns the members' volume claims, also looked up by name: a restored one may have no labels.
  @Override
  public List<PersistentVolumeClaim> claims(KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    int members = Optional.ofNullable(cluster.getStatus()).map(status -> status.replicas).orElse(0);
    return Stream.concat(
            IntStream.range(0, Math.max(members, cluster.getSpec().replicas))
                .mapToObj(
                    i -> ResourceNames.VOLUME + "-" + cluster.getMetadata().getName() + "-" + i),
            beside(cluster, PersistentVolumeClaim.class)
                .map(claim -> claim.getMetadata().getName())
                .filter(name -> ResourceNames.isVolume(cluster, name)))
        .distinct()
        .sorted()
        .flatMap(
            name -> Optional.ofNullable(get(PersistentVolumeClaim.class, namespace, name)).stream())
        .toList();
  }

  private <R extends HasMetadata> Stream<R> beside(KvCluster cluster, Class<R> kind) {
    String namespace = cluster.getMetadata().getNamespace();
    return informers.all(kind).filter(one -> namespace.equals(one.getMetadata().getNamespace()));
  }

  @Override
  public List<KubeView.Machine> machines() {
    return informers.all(Node.class).map(MachineReader::read).toList();
  }

  @Override
  public String document(String path) {
    String document = documents.getIfPresent(path);
    if (document == null) {
      document = live.document(path);
      documents.put(path, document);
    }
    return document;
  }

  /// Always returns an empty list. The applications' copies of the CA can only delay a write, and
  /// every write is planned again on uncached reads.
  @Override
  public List<CaBundleCopy> authorityCopies(KvCluster cluster) {
    return List.of();
  }
}
