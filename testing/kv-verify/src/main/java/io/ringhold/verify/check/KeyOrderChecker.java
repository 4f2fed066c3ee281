package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the order of a key's writes, as given by the servers' versions and receipts, agrees
/// with real time, with every condition, and with every read at any consistency level.
///
/// It takes O(n log n) for any history, whereas [LinearizabilitySearch] can take exponential time.
/// But it trusts the servers' own versions, so both are run.
final class KeyOrderChecker {
  private final KeyHistory key;
  private final @Nullable ShardVersions log;
  private final UnknownWrites unknownWrites;
  private final RunningMaximum<KeyOperation> answered = new RunningMaximum<>(KeyOperation::version);
  private final RunningMaximum<KeyOperation> logged = new RunningMaximum<>(KeyOperation::version);
  private final List<KeyOperation.Write> unknown = new ArrayList<>();
  private final List<Violation> violations = new ArrayList<>();

  private KeyOrderChecker(
      KeyHistory key, @Nullable ShardVersions log, UnknownWrites unknownWrites) {
    this.key = key;
    this.log = log;
    this.unknownWrites = unknownWrites;
    for (KeyOperation access : key.accesses()) {
      if (access.version() != 0 && access.end() != Operation.NEVER) {
        answered.mark(access.end(), access);
      }
      if (access instanceof KeyOperation.Write write) {
        if (write.receipt() != null) {
          logged.mark(write.receipt().index(), write);
        } else if (write.version() == 0) {
          unknown.add(write);
        }
      }
    }
  }

  /// Returns a violation for each contradiction between a key's operations and its version order.
  static List<Violation> check(
      KeyHistory key, @Nullable ShardVersions log, UnknownWrites unknownWrites) {
    var replay = new KeyOrderChecker(key, log, unknownWrites);
    key.accesses().forEach(replay::check);
    return replay.violations;
  }

  private void check(KeyOperation access) {
    checkNotOlder(access, answered.before(access.asOf()), "was known before");
    Receipt receipt = access.receipt();
    if (receipt != null && log != null && receipt.shard() != key.shard()) {
      violation("shards %d and %d have answered".formatted(key.shard(), receipt.shard()), access);
    }
    switch (access) {
      case KeyOperation.Write write -> checkCondition(write);
      case KeyOperation.Read read -> {
        if (receipt != null) {
          checkNotOlder(
              read, logged.before(receipt.index() + 1), "stands in the log up to its receipt");
        }
        if (read.isLinearizable()) {
          checkTime(read.version(), read);
        }
      }
      case KeyOperation.Refused refused -> checkRefusal(refused);
    }
  }

  /// Reports a violation if `access` has an older version than `other`, which it must have seen for
  /// the reason `why`. A write must have a strictly newer one.
  private void checkNotOlder(KeyOperation access, @Nullable KeyOperation other, String why) {
    if (other == null) {
      return;
    }
    boolean nothing = access.version() == 0;
    boolean older =
        access instanceof KeyOperation.Write
            ? !nothing && access.version() <= other.version()
            : nothing ? !mayBeGone(other.version(), access) : access.version() < other.version();
    if (older) {
      violation("older than version %d, which %s".formatted(other.version(), why), other, access);
    }
  }

  /// Whether the key may have been deleted or have expired after `version` and before `access`.
  private boolean mayBeGone(long version, KeyOperation access) {
    long below =
        access instanceof KeyOperation.Write
            ? access.version()
            : log == null ? Long.MAX_VALUE : log.begunAfter(access.end());
    return key.writes().subMap(version, true, Math.max(version, below), false).values().stream()
            .anyMatch(write -> leavesNothing(write, access))
        || unknown.stream()
            .filter(write -> leavesNothing(write, access))
            // An unanswered put may have written this very version, and then expired.
            .anyMatch(
                write -> mayHaveTaken(write, write.value() == null ? version : version - 1, below));
  }

  private boolean mayHaveTaken(KeyOperation.Write write, long above, long below) {
    return log == null || unknownWrites.mayHaveTaken(write.change(), log, above, below);
  }

  private static boolean leavesNothing(KeyOperation.Write write, KeyOperation later) {
    return write.start() <= later.end()
        && (write.value() == null || ExpiryBounds.earliestEnd(write) < later.end());
  }

  private void checkCondition(KeyOperation.Write write) {
    if (write.version() == 0) {
      return;
    }
    var below = key.writes().lowerEntry(write.version());
    boolean holds =
        switch (write.condition()) {
          case Condition.None() -> true;
          case Condition.IfVersion(long wanted) -> {
            checkTime(wanted, write);
            yield below != null && below.getKey() == wanted && below.getValue().value() != null;
          }
          case Condition.IfAbsent() -> below == null || mayBeGone(below.getKey(), write);
        };
    if (!holds) {
      violation(
          "version %d was written under a condition that did not hold".formatted(write.version()),
          below == null ? write : below.getValue(),
          write);
    }
  }

  /// Checks a refused conditional write: the key's version that the error reports must have been
  /// written, must not have expired, and must really fail the condition.
  private void checkRefusal(KeyOperation.Refused refused) {
    long version = refused.version();
    boolean holds =
        switch (refused.condition()) {
          case Condition.None() -> true;
          case Condition.IfVersion(long wanted) -> version == wanted && version != 0;
          case Condition.IfAbsent() -> version == 0;
        };
    if (holds) {
      violation("refused because of a condition that held", refused);
    }
    if (version != 0 && !mayHaveBeenWritten(version, refused)) {
      violation("refused because of version %d, which nobody wrote".formatted(version), refused);
    }
    checkTime(version, refused);
  }

  private boolean mayHaveBeenWritten(long version, KeyOperation later) {
    KeyOperation.Write write = key.writes().get(version);
    return write != null
        ? write.value() != null && write.start() <= later.end()
        : unknown.stream()
            .anyMatch(open ->
                open.value() != null
                    && open.start() <= later.end()
                    && mayHaveTaken(open, version - 1, version + 1));
  }

  private void checkTime(long version, KeyOperation access) {
    KeyOperation.Write write = key.writes().get(version);
    if (write != null && ExpiryBounds.latestEnd(write) < access.start()) {
      violation("version %d was seen after its time".formatted(version), write, access);
    }
  }

  private void violation(String message, KeyOperation... evidence) {
    violations.add(
        new Violation(
            ReceiptChecker.NAME,
            key.name(),
            message,
            List.of(evidence).stream().map(KeyOperation::source).distinct().toList()));
  }
}
