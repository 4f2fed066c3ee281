package io.ringhold.verify.nemesis;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Something without which some kinds of faults cannot happen.
///
/// @param otherwise for a person: what is missing when it is not met
/// @param met may start programs to find out
public record Need(Set<Kind> of, String otherwise, BooleanSupplier met) {
  /// For a cluster that this user starts on this machine.
  public static List<Need> here(int nodes) {
    Set<Kind> network = Set.of(Kind.PARTITION, Kind.LOSS, Kind.SLOW, Kind.REOPEN);
    return List.of(
        new Need(network, "network faults need 2 nodes or more", () -> nodes >= 2),
        new Need(network, Namespaces.howToGetThem(), Namespaces::arePossible),
        new Need(
            Set.of(Kind.SETBACK),
            "a disk can be replaced only with 3 nodes or more",
            () -> nodes >= 3),
        new Need(Set.of(Kind.POWER), Disks.howToGetThem(), Disks::arePossible),
        new Need(Set.of(Kind.CLOCK), Clocks.howToGetThem(), Clocks::arePossible),
        new Need(
            Set.of(Kind.PAUSE),
            "only a minority is frozen, which needs 3 nodes or more",
            () -> nodes >= 3));
  }
}
