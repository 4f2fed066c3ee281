package io.ringhold.verify.available;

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

/// Judges the history of one key in a keyspace with N = 3. Sets of steps are bits, by their place
/// in the order of their starts.
public final class KeyCheck {
  public static final int N = 3;

  private final List<Step> steps;
  private final Predicate<Step> mayBeLost;
  private final Map<Long, Integer> places = new HashMap<>();

  /// For each write: all that it supersedes, also through other writes.
  private final List<BitSet> pasts = new ArrayList<>();

  private KeyCheck(List<Step> history, Predicate<Step> mayBeLost) {
    this.mayBeLost = mayBeLost;
    steps = history.stream().sorted(Comparator.comparingLong(Step::startNanos)).toList();
    for (Step step : steps) {
      pasts.add(withPast(set(step.saw())));
      places.put(step.id(), places.size());
    }
  }

  /// The first contradiction, if there is one.
  ///
  /// @param mayBeLost acknowledged writes that were on a lost disk alone
  public static Optional<String> violation(List<Step> history, Predicate<Step> mayBeLost) {
    var check = new KeyCheck(history, mayBeLost);
    return check.steps.stream()
        .filter(step -> step.result() == Step.Result.OK)
        .flatMap(step -> check.problem(step).map(problem -> problem + ": " + step.json()).stream())
        .findFirst();
  }

  private Optional<String> problem(Step answer) {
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
    if (answer.kind() != Step.Kind.GET) {
      return Optional.empty();
    }

    var required = new BitSet();
    var replaced = new BitSet();
    BitSet explained = withPast(shown);
    for (int at = 0; at < steps.size() && steps.get(at).startNanos() < answer.endNanos(); at++) {
      Step write = steps.get(at);
      if (write.kind() == Step.Kind.DELETE && write.result() != Step.Result.FAIL) {
        explained.or(pasts.get(at));
      }
      if (mustMeet(write, answer)) {
        required.set(at, write.kind() == Step.Kind.PUT);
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

  private static boolean canBeShown(Step write, Step answer) {
    return write.kind() == Step.Kind.PUT
        && write.result() != Step.Result.FAIL
        && write.startNanos() < answer.endNanos();
  }

  private boolean mustMeet(Step write, Step read) {
    return write.kind() != Step.Kind.GET
        && write.result() == Step.Result.OK
        && write.endNanos() < read.startNanos()
        && write.quorum() + read.quorum() > N
        && !mayBeLost.test(write);
  }

  /// With R + W > N a writer always knows its own acknowledged puts.
  private boolean hasTwoOfOneWriter(BitSet shown) {
    Set<Integer> writers = new HashSet<>();
    return shown.stream()
        .mapToObj(steps::get)
        .filter(put -> put.result() == Step.Result.OK && 2 * put.quorum() > N)
        .anyMatch(put -> !writers.add(put.client()));
  }

  private Optional<String> found(String what, BitSet some, BitSet others) {
    return Optional.of(
        what + " " + some.stream().filter(others::get).mapToObj(at -> steps.get(at).id()).toList());
  }

  /// Leaves out ids that it does not know.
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
