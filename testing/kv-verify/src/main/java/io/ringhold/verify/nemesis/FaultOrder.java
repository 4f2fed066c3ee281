package io.ringhold.verify.nemesis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/// Picks the next fault for one thread of the [Nemesis]: first one of each kind, so that a short
/// run meets every kind, then the others once each, then at random by weight.
final class FaultOrder {
  private final List<Fault> faults;
  private final Predicate<Fault> took;
  private final Random random;
  private final Deque<Fault> next = new ArrayDeque<>();

  /// Creates an order that begins with the faults for which `took` (was injected) is still false.
  FaultOrder(List<Fault> faults, Predicate<Fault> took, Random random) {
    this.faults = List.copyOf(faults);
    this.took = took;
    this.random = random;
  }

  Fault draw() {
    if (next.isEmpty()) {
      next.addAll(missing());
      // The other kinds go on, even while one kind cannot take place for a long time.
      next.add(any());
    }
    // One fault may cause another, as a move causes a join. Then another kind gets the turn.
    Fault drawn =
        next.stream()
            .filter(fault -> isOfNewKind(fault, faults, took))
            .findFirst()
            .orElse(next.getFirst());
    next.remove(drawn);
    return drawn;
  }

  /// Whether to skip a fault in favour of kinds that have not run yet. In overtime, when a run is
  /// extended for those kinds, all others are skipped. Before that only a repeated REOPEN is, as it
  /// reserves nodes for so long that other faults find none to hit.
  static boolean standsBack(
      Fault fault, List<Fault> allFaults, Predicate<Fault> took, boolean isOvertime) {
    return isOvertime
        ? !isOfNewKind(fault, allFaults, took)
        : fault.kind() == FaultKind.REOPEN && took.test(fault) && lacksAKind(allFaults, took);
  }

  static boolean lacksAKind(List<Fault> faults, Predicate<Fault> took) {
    return faults.stream().anyMatch(fault -> isOfNewKind(fault, faults, took));
  }

  private static boolean isOfNewKind(Fault fault, List<Fault> faults, Predicate<Fault> took) {
    return faults.stream().filter(took).noneMatch(other -> other.kind() == fault.kind());
  }

  private List<Fault> missing() {
    List<Fault> missing = new ArrayList<>(faults);
    missing.removeIf(took);
    Collections.shuffle(missing, random);
    Set<FaultKind> met = EnumSet.noneOf(FaultKind.class);
    List<Fault> ofEachKind = missing.stream().filter(fault -> met.add(fault.kind())).toList();
    missing.removeAll(ofEachKind);
    missing.addAll(0, met.contains(FaultKind.SPLIT) ? splitFirst(ofEachKind) : ofEachKind);
    return missing;
  }

  /// Sorts shard splits first and disk wipes last. The other cluster changes take minutes each, so
  /// after them a split would come late or never.
  private static List<Fault> splitFirst(List<Fault> faults) {
    return faults.stream()
        .sorted(
            Comparator.<Fault, Boolean>comparing(fault -> fault.kind() != FaultKind.SPLIT)
                .thenComparing(fault -> fault.kind() == FaultKind.WIPE))
        .toList();
  }

  private Fault any() {
    List<Fault> byWeight = new ArrayList<>();
    for (Fault fault : faults) {
      byWeight.addAll(Collections.nCopies(fault.weight(), fault));
    }
    return byWeight.get(random.nextInt(byWeight.size()));
  }
}
