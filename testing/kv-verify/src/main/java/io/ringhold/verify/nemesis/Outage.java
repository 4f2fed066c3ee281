package io.ringhold.verify.nemesis;

import io.ringhold.verify.ServerProcess;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// The nodes and network links that a fault disables. The rest of the cluster must keep working.
///
/// @param down names of nodes that are killed or frozen, have lost their replicas, or whose packets
///   get lost or are slow
/// @param apart pairs of nodes of which one does not hear the other, so that neither gets an answer
public record Outage(Set<String> down, Set<Set<String>> apart) {
  public static final Outage NONE = new Outage(Set.of(), Set.of());

  public Outage {
    down = Set.copyOf(down);
    apart = Set.copyOf(apart);
  }

  static Outage of(ServerProcess node) {
    return of(List.of(node));
  }

  static Outage of(Collection<ServerProcess> nodes) {
    return new Outage(
        nodes.stream().map(ServerProcess::name).collect(Collectors.toSet()), Set.of());
  }

  /// Returns the outage of a network partition. `hears(a, b)` is true if a receives b's packets.
  static Outage between(
      Collection<ServerProcess> nodes, BiPredicate<ServerProcess, ServerProcess> hears) {
    var apart = new HashSet<Set<String>>();
    for (ServerProcess node : nodes) {
      for (ServerProcess other : nodes) {
        if (node != other && !hears.test(node, other)) {
          apart.add(Set.of(node.name(), other.name()));
        }
      }
    }
    return new Outage(Set.of(), apart);
  }
}
