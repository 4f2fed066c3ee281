package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.ringhold.operator.api.ExternalAccess;
import io.ringhold.operator.api.KvCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Builds a cluster's Kubernetes Services: one for peers, and the others for clients.
public final class Services {
  private static final String NAME = "app.kubernetes.io/name";

  /// The selector value that matches no pod, and so cuts a client Service off during a restore. It
  /// replaces a label's value, as [ObjectDiff] would not notice that an added label has to go.
  private static final String CLOSED = "ringhold-restoring";

  /// The `appProtocol` that makes a service mesh forward plain TCP. Otherwise the mesh infers HTTP
  /// from the port's name, fails on TLS, and repeats a write whose node died before answering.
  private static final String OPAQUE = "tcp";

  private Services() {}

  /// Builds the headless Service through which members find each other, even before they are ready.
  static Service peers(KvCluster cluster) {
    return headless(
        cluster,
        ResourceNames.peers(cluster),
        true,
        List.of(grpc(cluster), port("raft", ResourceNames.RAFT, rpcProtocol(cluster))));
  }

  /// Builds the headless Service for clients that balance over all ready members themselves.
  static Service ready(KvCluster cluster) {
    return headless(
        cluster, cluster.getMetadata().getName() + "-ready", false, List.of(grpc(cluster)));
  }

  /// Builds the Service that gives all clients one address.
  static Service clients(KvCluster cluster) {
    return new ServiceBuilder()
        .withMetadata(ResourceNames.owned(cluster, cluster.getMetadata().getName()))
        .withNewSpec()
        .withType("ClusterIP")
        .withSelector(forClients(cluster))
        .withPorts(
            grpc(cluster),
            port("http", ResourceNames.HTTP, cluster.getSpec().tls == null ? OPAQUE : "https"))
        .endSpec()
        .build();
  }

  public static Service external(KvCluster cluster, ExternalAccess access) {
    return new ServiceBuilder()
        .withMetadata(ResourceNames.owned(cluster, ResourceNames.external(cluster)))
        .editMetadata()
        .addToAnnotations(access.annotations)
        // Without it, ObjectDiff would miss that a field is no longer wanted.
        .addToAnnotations(ResourceNames.REVISION, StatefulSets.hash(access))
        .endMetadata()
        .withNewSpec()
        .withType(access.type.name())
        .withSelector(forClients(cluster))
        .withPorts(grpc(cluster).edit().withNodePort(access.nodePort).build())
        .withExternalTrafficPolicy(access.externalTrafficPolicy.name())
        .withLoadBalancerClass(access.loadBalancerClass)
        .withLoadBalancerSourceRanges(access.loadBalancerSourceRanges)
        .endSpec()
        .build();
  }

  /// Whether the object is the Service that the operator made for `spec.external`. It checks the
  /// revision annotation, as a person's copy of another Service may have the same name and owner.
  public static boolean isExternal(KvCluster cluster, HasMetadata object) {
    return object instanceof Service
        && object.getMetadata().getName().equals(ResourceNames.external(cluster))
        && object.getMetadata().getAnnotations().containsKey(ResourceNames.REVISION)
        && ObjectOwner.of(cluster, object) == ObjectOwner.CLUSTER;
  }

  /// Whether any client Service still has the selector that matches no pod, set during a restore.
  public static boolean areClosed(KubeView kube) {
    return kube.objects().stream().anyMatch(Services::isClosed);
  }

  /// Whether `wanted` has the restore selector, which matches no pod, and the live `there` has not.
  public static boolean wouldClose(HasMetadata wanted, HasMetadata there) {
    return isClosed(wanted) && !isClosed(there);
  }

  private static boolean isClosed(HasMetadata object) {
    return object instanceof Service service
        && service.getSpec() != null
        && CLOSED.equals(service.getSpec().getSelector().get(NAME));
  }

  private static Map<String, String> forClients(KvCluster cluster) {
    Map<String, String> selector = new LinkedHashMap<>(ResourceNames.selector(cluster));
    if (cluster.getSpec().restoreFrom != null
        && (cluster.getStatus() == null || cluster.getStatus().restoreTime == null)) {
      selector.put(NAME, CLOSED);
    }
    return selector;
  }

  private static Service headless(
      KvCluster cluster, String name, boolean notReadyToo, List<ServicePort> ports) {
    return new ServiceBuilder()
        .withMetadata(ResourceNames.owned(cluster, name))
        .withNewSpec()
        .withType("ClusterIP")
        .withClusterIP("None")
        .withSelector(notReadyToo ? ResourceNames.selector(cluster) : forClients(cluster))
        .withPublishNotReadyAddresses(notReadyToo ? true : null)
        .withPorts(ports)
        .endSpec()
        .build();
  }

  private static ServicePort grpc(KvCluster cluster) {
    return port("grpc", ResourceNames.GRPC, rpcProtocol(cluster));
  }

  private static String rpcProtocol(KvCluster cluster) {
    return switch (TlsStage.goal(cluster)) {
      case OFF, SEND, ACCEPT -> OPAQUE;
      case REFUSE -> "tls";
    };
  }

  private static ServicePort port(String name, int number, String appProtocol) {
    return new ServicePortBuilder()
        .withName(name)
        .withProtocol("TCP")
        .withAppProtocol(appProtocol)
        .withPort(number)
        .withTargetPort(new IntOrString(name))
        .build();
  }
}
