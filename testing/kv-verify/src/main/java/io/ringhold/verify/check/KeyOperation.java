package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The part of a recorded operation that concerns one key: a read, a write or a failed condition.
sealed interface KeyOperation {
  Operation source();

  /// Of the key: the one that was written or seen; 0 when there was no value, or nobody knows.
  long version();

  default long start() {
    return source().startNanos();
  }

  /// [Operation#NEVER] when it may take place after its client has given up.
  default long end() {
    return source().endNanos();
  }

  /// Whatever was answered before this moment, the access must have seen.
  default long asOf() {
    return start();
  }

  /// Null when the outcome is unknown, and for a part of a scan.
  default @Nullable Receipt receipt() {
    return null;
  }

  /// @param change what the operation wrote altogether
  /// @param version 0 when nobody knows
  record Write(VersionedWrite change, Action.Write action, long version) implements KeyOperation {
    @Override
    public Operation source() {
      return change.source();
    }

    /// Null for a deletion.
    @Nullable String value() {
      return action instanceof Action.Put put ? put.value() : null;
    }

    /// 0 when it stays for ever.
    long ttlNanos() {
      return action instanceof Action.Put put ? TimeUnit.MILLISECONDS.toNanos(put.ttlMs()) : 0;
    }

    Condition condition() {
      return action.condition();
    }

    @Override
    public @Nullable Receipt receipt() {
      return change.receipt();
    }

    @Override
    public long end() {
      return source().outcome() instanceof Outcome.Ok ? source().endNanos() : Operation.NEVER;
    }
  }

  /// @param found null when there was no value
  record Read(Operation source, Outcome.@Nullable Found found, @Nullable Receipt receipt)
      implements KeyOperation {
    @Nullable String value() {
      return found == null ? null : found.value();
    }

    @Override
    public long version() {
      return found == null ? 0 : found.version();
    }

    @Override
    public long asOf() {
      return KeyOperation.asOf(source);
    }

    boolean isLinearizable() {
      return asOf() == start();
    }
  }

  /// A write that did not take place because its condition did not hold.
  ///
  /// @param version of the key at that moment; 0 when it had no value
  record Refused(Operation source, Condition condition, long version) implements KeyOperation {}

  /// Whatever was answered before this moment, the operation must have seen.
  static long asOf(Operation operation) {
    if (!(operation.action() instanceof Action.Get(var _, var level))) {
      return operation.startNanos();
    }
    return switch (level) {
      case ReadLevel.Linearizable() -> operation.startNanos();
      case ReadLevel.Bounded(var age) -> operation.startNanos() - age.toNanos();
      // What it must have seen instead its receipt says: see ReceiptChecker.
      case ReadLevel.Session(var _), ReadLevel.Stale() -> Long.MIN_VALUE;
    };
  }
}
