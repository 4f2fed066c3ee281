package io.ringhold.operator.observe;

import static java.util.Objects.requireNonNull;

import com.google.common.net.HostAndPort;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.ringhold.operator.admin.AdminClient;
import io.ringhold.operator.admin.AdminCredentials;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ObjectOwner;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.Services;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.objects.TlsStage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// Collects an [ObservedState]: it reads Kubernetes, live or cached, and then asks the nodes.
public final class Observer {
  private final Informers informers = new Informers();
  private final LiveKubeReader live;
  private final CachedKubeReader cached;
  private final InstantSource clock;
  private final NoOpApplyCache unchanged;
  private final Duration tlsSpread;
  private final BiFunction<KvCluster, KubeView, KvView> askNodes;

  /// @param tlsSpread how long a changed Secret or ConfigMap needs to reach all pods
  public Observer(
      KubernetesClient client, InstantSource clock, NoOpApplyCache unchanged, Duration tlsSpread) {
    this(
        client,
        clock,
        unchanged,
        tlsSpread,
        (cluster, kube) ->
            ClusterReader.read(admin(cluster, kube), cluster.getSpec().replicationFactor));
  }

  public Observer(
      KubernetesClient client,
      InstantSource clock,
      NoOpApplyCache unchanged,
      Duration tlsSpread,
      BiFunction<KvCluster, KubeView, KvView> askNodes) {
    live = new LiveKubeReader(client);
    cached = new CachedKubeReader(informers, live, clock);
    this.clock = clock;
    this.unchanged = unchanged;
    this.tlsSpread = tlsSpread;
    this.askNodes = askNodes;
  }

  public NoOpApplyCache unchanged() {
    return unchanged;
  }

  /// Returns the informers that fill the caches. The framework syncs them before the first round.
  public List<EventSource<?, KvCluster>> informers(EventSourceContext<KvCluster> context) {
    return informers.sources(context);
  }

  /// Observes a cluster with fresh reads from the API server; empty if the resource is gone.
  public Optional<ObservedState> observe(String namespace, String name) {
    return Optional.ofNullable(live.get(KvCluster.class, namespace, name))
        .map(cluster -> {
          cached.forget(cluster);
          return read(live, cluster);
        });
  }

  /// Observes a cluster from the caches. The result may be stale, so no write may follow from it.
  public ObservedState fromCaches(KvCluster cluster) {
    return read(cached, cluster);
  }

  private ObservedState read(KubeReader reader, KvCluster cluster) {
    KubeView kube = kube(reader, cluster);
    return new ObservedState(clock.instant(), cluster, kube, askNodes.apply(cluster, kube));
  }

  /// Returns an admin client for the cluster's pods, which tries the ready ones first.
  public static AdminClient admin(KvCluster cluster, KubeView kube) {
    return new AdminClient(
        kube.tls().lowest() == TlsStage.OFF
            ? AdminCredentials.PLAIN
            : TlsReader.credentials(cluster, kube.tls().certificate()),
        kube.pods().stream()
            .filter(pod -> pod.address() != null && !pod.terminating())
            .sorted(Comparator.comparing(KubeView.Pod::ready).reversed())
            .map(pod ->
                new AdminClient.Endpoint(
                    pod.name(),
                    HostAndPort.fromParts(requireNonNull(pod.address()), ResourceNames.GRPC)
                        .toString()))
            .toList());
  }

  private KubeView kube(KubeReader reader, KvCluster cluster) {
    List<HasMetadata> there =
        Stream.concat(objects(reader, cluster).stream(), external(reader, cluster).stream())
            .toList();
    List<HasMetadata> ours =
        there.stream()
            .filter(object -> ObjectOwner.of(cluster, object) == ObjectOwner.CLUSTER)
            .toList();
    List<Pod> members =
        reader.pods(cluster).stream().filter(pod -> isMember(cluster, ours, pod)).toList();
    List<KubeView.Pod> pods = members.stream().map(PodReader::read).toList();
    List<PersistentVolumeClaim> claims = reader.claims(cluster);
    List<KubeView.Machine> machines = reader.machines();
    var volumes = new VolumeReader(reader, cluster.getSpec().storage, pods, machines);
    return new KubeView(
        ours,
        there.stream()
            .filter(object -> ObjectOwner.of(cluster, object) != ObjectOwner.CLUSTER)
            .toList(),
        unchanged.of(ours),
        pods,
        claims.stream().map(volumes::read).toList(),
        machines,
        volumes.storageClassExists(),
        TlsReader.read(reader, cluster, ours, members, tlsSpread));
  }

  /// Returns all objects that have a name which the cluster needs, whoever owns them.
  private static List<HasMetadata> objects(KubeReader reader, KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    return Stream.of(
            TlsObjects.empty(cluster),
            SupportObjects.around(cluster, List.of(), ClusterInfo.EMPTY),
            List.of(StatefulSets.of(cluster, 0, 0)))
        .flatMap(List::stream)
        .map(wanted ->
            Optional.<HasMetadata>ofNullable(
                reader.get(wanted.getClass(), namespace, wanted.getMetadata().getName())))
        .flatMap(Optional::stream)
        .toList();
  }

  /// Returns the Service `NAME-external`; without `spec.external`, only if the operator made it.
  private static Optional<Service> external(KubeReader reader, KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    String name = ResourceNames.external(cluster);
    return cluster.getSpec().external == null
        ? Optional.ofNullable(reader.labelledService(namespace, name))
            .filter(there -> Services.isExternal(cluster, there))
        : Optional.ofNullable(reader.get(Service.class, namespace, name));
  }

  /// Whether a pod has a member's name, and is owned by the cluster's stateful set or by no
  /// controller. Labels are not enough, because a debug copy of a pod has them too.
  private static boolean isMember(KvCluster cluster, List<HasMetadata> ours, Pod pod) {
    return ResourceNames.isMember(cluster, pod.getMetadata().getName())
        && ObjectOwner.controller(pod)
            .map(controller ->
                ours.stream()
                    .anyMatch(there -> there.getMetadata().getUid().equals(controller.getUid())))
            .orElse(true);
  }
}
