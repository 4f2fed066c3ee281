package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Models one key as a register for [LinearizabilitySearch]: 0 when absent, otherwise one number
/// for each value. Each value is written once, so a version identifies its value.
final class RegisterModel {
  static final int ABSENT = 0;

  /// A register state that never occurs, so a step that expects it can never be linearized.
  private static final int NOBODY = -1;

  /// The wildcard state: a step expects any state, or leaves the state unchanged.
  private static final int ANY = -2;

  /// Something that takes place between `start` and `end`, or, when `end` is [Operation#NEVER],
  /// perhaps never.
  ///
  /// @param expects the state that it needs, or [#ANY]
  /// @param leaves the state that it leaves, or [#ANY] to leave it alone
  record Step(long start, long end, int expects, int leaves, KeyOperation access) {
    boolean mustTakePlace() {
      return end != Operation.NEVER;
    }

    boolean isRead() {
      return leaves == ANY;
    }

    boolean isPossibleIn(int state) {
      return expects == ANY || expects == state;
    }
  }

  private final Map<String, Integer> states = new HashMap<>();
  private final Map<Long, Integer> byVersion = new HashMap<>();
  private final Map<Integer, Long> firstSeen = new HashMap<>();
  private long lastSeenAbsent = Long.MIN_VALUE;

  /// Converts a key's operations to register steps. To keep the search small, it drops a write of
  /// unknown outcome if no operation saw its effect. If one saw the value of such a put, the put
  /// must take effect before the first such operation ends.
  static List<Step> steps(List<KeyOperation> accesses) {
    var model = new RegisterModel();
    accesses.forEach(model::noteVersion);
    List<Step> steps = new ArrayList<>();
    accesses.forEach(access -> model.step(access).ifPresent(steps::add));
    accesses.forEach(access -> model.expiry(access).ifPresent(steps::add));
    steps.forEach(model::see);
    return steps.stream().filter(model::matters).map(model::tightened).toList();
  }

  private void noteVersion(KeyOperation access) {
    if (access instanceof KeyOperation.Write write
        && write.value() != null
        && write.version() != 0) {
      byVersion.put(write.version(), state(write.value()));
    }
  }

  private int state(@Nullable String value) {
    return value == null ? ABSENT : states.computeIfAbsent(value, _ -> states.size() + 1);
  }

  private Optional<Step> step(KeyOperation access) {
    return switch (access) {
      case KeyOperation.Write write ->
          Optional.of(step(write, expected(write.condition()), state(write.value())));
      case KeyOperation.Read read ->
          read.isLinearizable()
              ? Optional.of(step(read, state(read.value()), ANY))
              : Optional.empty();
      case KeyOperation.Refused refused -> refused(refused);
    };
  }

  /// For a write with a TTL, returns a step that may, but need not, delete the value at any time
  /// from its earliest expiry on. For other operations it returns empty.
  private Optional<Step> expiry(KeyOperation access) {
    if (!(access instanceof KeyOperation.Write write) || write.ttlNanos() == 0) {
      return Optional.empty();
    }
    int before = write.version() == 0 ? expected(write.condition()) : state(write.value());
    return Optional.of(
        new Step(ExpiryBounds.earliestEnd(write), Operation.NEVER, before, ABSENT, write));
  }

  /// Models a write whose condition failed as a read of the version that the error names. It is
  /// empty if no value is known to have that version.
  private Optional<Step> refused(KeyOperation.Refused refused) {
    long current = refused.version();
    Integer state = current == 0 ? Integer.valueOf(ABSENT) : byVersion.get(current);
    if (state == null) {
      return Optional.empty();
    }
    int expected = expected(refused.condition());
    boolean met = expected == ANY || expected == state;
    return Optional.of(step(refused, met ? NOBODY : state, ANY));
  }

  private static Step step(KeyOperation access, int expects, int leaves) {
    // A resolved write overlaps all later ones, so each that had to take place would double the
    // search. KeyOrderChecker places it by its version.
    long end = access.source().isResolution() ? Operation.NEVER : access.end();
    return new Step(access.start(), end, expects, leaves, access);
  }

  private int expected(Condition condition) {
    return switch (condition) {
      case Condition.None() -> ANY;
      case Condition.IfAbsent() -> ABSENT;
      case Condition.IfVersion(long version) -> byVersion.getOrDefault(version, NOBODY);
    };
  }

  private void see(Step step) {
    if (step.expects == ABSENT) {
      lastSeenAbsent = Math.max(lastSeenAbsent, step.end);
    } else if (step.mustTakePlace()) {
      firstSeen.merge(step.expects, step.end, Math::min);
    }
  }

  private boolean matters(Step step) {
    return step.mustTakePlace()
        || (step.leaves == ABSENT
            ? step.start <= lastSeenAbsent
            : firstSeen.containsKey(step.leaves));
  }

  private Step tightened(Step step) {
    Long seen = step.leaves == ABSENT ? null : firstSeen.get(step.leaves);
    if (step.mustTakePlace() || seen == null) {
      return step;
    }
    long end = Math.max(seen, step.start);
    return new Step(step.start, end, step.expects, step.leaves, step.access);
  }
}
