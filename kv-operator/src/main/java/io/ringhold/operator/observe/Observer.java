package io.ringhold.operator.observe;

import static java.util.Objects.requireNonNull;

import com.google.common.net.HostAndPort;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringhold.operator.admin.AdminClient;
import io.ringhold.operator.admin.Credentials;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.Kube;
import io.ringhold.operator.objects.Names;
import io.ringhold.operator.objects.Objects;
import io.ringhold.operator.objects.Owner;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.objects.TlsStage;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Looks at everything. Reads the API server and the cluster themselves each time: what is in an
/// informer's cache may be older than what was done last.
public final class Observer {
  private final KubernetesClient client;
  private final InstantSource clock;
  private final UnchangedObjects unchanged;

  public Observer(KubernetesClient client, InstantSource clock, UnchangedObjects unchanged) {
    this.client = client;
    this.clock = clock;
    this.unchanged = unchanged;
  }

  /// Empty when the resource is gone.
  public Optional<Observed> observe(String namespace, String name) {
    KvCluster cluster =
        client.resources(KvCluster.class).inNamespace(namespace).withName(name).get();
    if (cluster == null) {
      return Optional.empty();
    }
    Kube kube = kube(cluster);
    return Optional.of(
        new Observed(clock.instant(), cluster, kube, ClusterReader.read(admin(cluster, kube))));
  }

  /// Ready members first.
  public static AdminClient admin(KvCluster cluster, Kube kube) {
    return new AdminClient(
        kube.tls().lowest() == TlsStage.OFF
            ? Credentials.PLAIN
            : TlsReader.credentials(cluster, kube.tls().certificate()),
        kube.pods().stream()
            .filter(pod -> pod.address() != null && !pod.terminating())
            .sorted(Comparator.comparing(Kube.Pod::ready).reversed())
            .map(pod ->
                new AdminClient.Endpoint(
                    pod.name(),
                    HostAndPort.fromParts(requireNonNull(pod.address()), Names.GRPC).toString()))
            .toList());
  }

  private Kube kube(KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    List<HasMetadata> there = objects(cluster);
    List<HasMetadata> ours =
        there.stream().filter(object -> Owner.of(cluster, object) == Owner.CLUSTER).toList();
    List<Pod> members =
        client
            .pods()
            .inNamespace(namespace)
            .withLabels(Names.selector(cluster))
            .list()
            .getItems()
            .stream()
            .filter(pod -> isMember(cluster, ours, pod))
            .toList();
    List<Kube.Pod> pods = members.stream().map(PodReader::read).toList();
    VolumeReader volumes = new VolumeReader(client, pods);
    return new Kube(
        ours,
        there.stream().filter(object -> Owner.of(cluster, object) != Owner.CLUSTER).toList(),
        unchanged.of(ours),
        pods,
        volumes.read(cluster),
        client.nodes().list().getItems().stream().map(MachineReader::read).toList(),
        volumes.canGrow(cluster),
        TlsReader.read(client, cluster, ours, members));
  }

  /// All that there is under a name that the cluster needs, whosever it is.
  private List<HasMetadata> objects(KvCluster cluster) {
    return Stream.of(
            TlsObjects.empty(cluster),
            Objects.around(cluster, List.of(), null),
            List.of(StatefulSets.of(cluster, 0, 0)))
        .flatMap(List::stream)
        .map(wanted -> Optional.ofNullable(client.resource(wanted).get()))
        .flatMap(Optional::stream)
        .toList();
  }

  /// A copy that somebody looks into has the labels, too. A set adopts pods that have no
  /// controller.
  private static boolean isMember(KvCluster cluster, List<HasMetadata> ours, Pod pod) {
    return Names.isMember(cluster, pod.getMetadata().getName())
        && Owner.controller(pod)
            .map(controller ->
                ours.stream()
                    .anyMatch(there -> there.getMetadata().getUid().equals(controller.getUid())))
            .orElse(true);
  }
}
