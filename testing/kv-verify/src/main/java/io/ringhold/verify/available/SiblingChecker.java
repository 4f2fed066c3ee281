package io.ringhold.verify.available;

import io.ringhold.verify.available.AvailableOperation.Kind;
import io.ringhold.verify.available.AvailableOperation.Result;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Checks the history of one AVAILABLE key (N = 3) for lost or resurrected values and for siblings
/// that are not concurrent. Sets of operations are bit sets, indexed in the order of their starts.
public final class SiblingChecker {
  public static final int N = 3;

  private final List<AvailableOperation> steps;
  private final Predicate<AvailableOperation> mayBeLost;
  private final Map<Long, Integer> places = new HashMap<>();

  /// For each write, the set of writes that it supersedes, directly or through other writes.
  private final List<BitSet> pasts = new ArrayList<>();

  private SiblingChecker(
      List<AvailableOperation> history, Predicate<AvailableOperation> mayBeLost) {
    this.mayBeLost = mayBeLost;
    steps =
        history.stream().sorted(Comparator.comparingLong(AvailableOperation::startNanos)).toList();
    for (AvailableOperation step : steps) {
      pasts.add(withPast(set(step.saw())));
      places.put(step.id(), places.size());
    }
  }

  /// Describes the first response in one key's history that shows wrong or missing values, if any.
  ///
  /// @param mayBeLost is true for writes that may be missing, as their only disk may have been lost
  public static Optional<String> violation(
      List<AvailableOperation> history, Predicate<AvailableOperation> mayBeLost) {
    var check = new SiblingChecker(history, mayBeLost);
    return check.steps.stream()
        .filter(step -> step.result() == Result.OK)
        .flatMap(step -> check.problem(step).map(problem -> problem + ": " + step.json()).stream())
        .findFirst();
  }

  private Optional<String> problem(AvailableOperation answer) {
    BitSet shown = set(answer.shown());
    if (shown.cardinality() < answer.shown().size()
        || shown.stream().anyMatch(at -> !canBeShown(steps.get(at), answer))) {
      return Optional.of("it shows a value that nobody wrote");
    }
    var superseded = new BitSet();
    shown.stream().forEach(at -> superseded.or(pasts.get(at)));
    if (superseded.intersects(shown)) {
      return found("siblings that are not concurrent", superseded, shown);
    }
    if (answer.kind() != Kind.GET) {
      return Optional.empty();
    }

    var required = new BitSet();
    var replaced = new BitSet();
    BitSet explained = withPast(shown);
    for (int at = 0; at < steps.size() && steps.get(at).startNanos() < answer.endNanos(); at++) {
      AvailableOperation write = steps.get(at);
      if (write.kind() == Kind.DELETE && write.result() != Result.FAIL) {
        explained.or(pasts.get(at));
      }
      if (mustMeet(write, answer)) {
        required.set(at, write.kind() == Kind.PUT);
        replaced.or(pasts.get(at));
      }
    }
    if (replaced.intersects(shown)) {
      return found("deleted or superseded values are back", replaced, shown);
    }
    required.andNot(explained);
    if (!required.isEmpty()) {
      return found("acknowledged values are lost", required, required);
    }
    return hasTwoOfOneWriter(shown) ? Optional.of("more siblings than writers") : Optional.empty();
  }

  private static boolean canBeShown(AvailableOperation write, AvailableOperation answer) {
    return write.kind() == Kind.PUT
        && write.result() != Result.FAIL
        && write.startNanos() < answer.endNanos();
  }

  private boolean mustMeet(AvailableOperation write, AvailableOperation read) {
    return write.kind() != Kind.GET
        && write.result() == Result.OK
        && write.endNanos() < read.startNanos()
        && write.quorum() + read.quorum() > N
        && !mayBeLost.test(write);
  }

  /// Whether `shown` has two puts of one client that were both acknowledged with a majority quorum.
  /// That is a violation: with R + W > N, the later put must supersede the earlier one.
  private boolean hasTwoOfOneWriter(BitSet shown) {
    Set<Integer> writers = new HashSet<>();
    return shown.stream()
        .mapToObj(steps::get)
        .filter(put -> put.result() == Result.OK && 2 * put.quorum() > N)
        .anyMatch(put -> !writers.add(put.client()));
  }

  private Optional<String> found(String what, BitSet some, BitSet others) {
    return Optional.of(
        what + " " + some.stream().filter(others::get).mapToObj(at -> steps.get(at).id()).toList());
  }

  private BitSet set(List<Long> ids) {
    var set = new BitSet();
    ids.stream().map(places::get).filter(Objects::nonNull).forEach(set::set);
    return set;
  }

  private BitSet withPast(BitSet writes) {
    var all = (BitSet) writes.clone();
    writes.stream().forEach(at -> all.or(pasts.get(at)));
    return all;
  }
}
