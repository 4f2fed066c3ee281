package io.ringhold.verify.nemesis;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// A prerequisite of some kinds of faults, such as root, libfaketime or a minimum number of nodes.
///
/// @param otherwise tells the user what is missing if the prerequisite is not met
/// @param met may start programs to find out
public record FaultPrerequisite(Set<FaultKind> of, String otherwise, BooleanSupplier met) {
  /// Lists what each kind of fault needs from this machine and from a cluster of `nodes` nodes.
  public static List<FaultPrerequisite> here(int nodes) {
    Set<FaultKind> network =
        Set.of(
            FaultKind.PARTITION, FaultKind.LOSS, FaultKind.SLOW, FaultKind.REOPEN, FaultKind.LAG);
    return List.of(
        new FaultPrerequisite(network, "network faults need 2 nodes or more", () -> nodes >= 2),
        new FaultPrerequisite(
            network, NetworkNamespaces.howToGetThem(), NetworkNamespaces::arePossible),
        new FaultPrerequisite(
            Set.of(FaultKind.SETBACK, FaultKind.FULL),
            "a disk can be replaced only with 3 nodes or more",
            () -> nodes >= 3),
        new FaultPrerequisite(
            Set.of(FaultKind.REPLICAS),
            "5 replicas need 5 nodes or more",
            () -> nodes >= ReplicationFaults.NODES_MIN),
        new FaultPrerequisite(
            Set.of(FaultKind.POWER, FaultKind.FULL),
            PowerCutDisks.howToGetThem(),
            PowerCutDisks::arePossible),
        new FaultPrerequisite(
            Set.of(FaultKind.CLOCK), FaketimeClocks.howToGetThem(), FaketimeClocks::arePossible),
        new FaultPrerequisite(
            Set.of(FaultKind.PAUSE),
            "only a minority is frozen, which needs 3 nodes or more",
            () -> nodes >= 3));
  }
}
