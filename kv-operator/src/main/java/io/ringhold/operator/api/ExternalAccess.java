package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Opens the gRPC port to clients outside of Kubernetes, through the Service NAME-external. It
/// needs tls. Put the address that these clients use into tls.additionalHosts. No member restarts.
@ValidationRule(
    value =
        "self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && size(self.loadBalancerSourceRanges) == 0)",
    message = "loadBalancerClass and loadBalancerSourceRanges need type: LoadBalancer")
public final class ExternalAccess {
  /// Type of the Service.
  @Required public ServiceType type = ServiceType.LoadBalancer;

  /// Port that the Service opens on every Kubernetes node. If not set, Kubernetes chooses one.
  @Min(1)
  @Max(65535)
  public @Nullable Integer nodePort;

  /// Annotations of the Service, for example to ask your cloud for an internal load balancer.
  @Default("{}")
  @Size(max = 32)
  public Map<String, String> annotations = Map.of();

  /// Implementation of the load balancer. If not set, that of your cloud is used.
  @Size(max = 253)
  public @Nullable String loadBalancerClass;

  /// Networks that may connect, for example 192.0.2.0/24. If empty, all may.
  @Default("[]")
  @Size(max = 64)
  public List<String> loadBalancerSourceRanges = List.of();

  /// Which machines take connections.
  @Default("Cluster")
  public TrafficPolicy externalTrafficPolicy = TrafficPolicy.Cluster;

  /// The types of Service that can be reached from outside.
  public enum ServiceType {
    /// Clients connect to port 7400 of a load balancer.
    LoadBalancer,
    /// A port of the machines.
    NodePort
  }

  /// The values of a Service's externalTrafficPolicy.
  public enum TrafficPolicy {
    /// Every machine takes connections. Members and network policies see its address as the source.
    Cluster,
    /// Only machines with a ready member take connections. The client's address stays the source.
    Local
  }
}
