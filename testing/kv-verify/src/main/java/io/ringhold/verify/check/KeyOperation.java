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

  /// Returns the version that was written or read; 0 if there was no value, or it is unknown.
  long version();

  default long start() {
    return source().startNanos();
  }

  /// Returns the end time; [Operation#NEVER] for a write of unknown outcome, which may apply later.
  default long end() {
    return source().endNanos();
  }

  /// Returns a time such that this operation must see every write acknowledged before that time.
  default long asOf() {
    return start();
  }

  /// Returns the response's shard and log position; null for scans, refusals and unknown outcomes.
  default @Nullable Receipt receipt() {
    return null;
  }

  /// @param change what the operation wrote altogether
  /// @param version the version that the key got; 0 if it is unknown
  record Write(VersionedWrite change, Action.Write action, long version) implements KeyOperation {
    @Override
    public Operation source() {
      return change.source();
    }

    /// Returns the written value, or null for a deletion.
    @Nullable String value() {
      return action instanceof Action.Put put ? put.value() : null;
    }

    /// Returns the time to live, or 0 if the value never expires.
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
  /// @param version the key's version at that moment; 0 if it had no value
  record Refused(Operation source, Condition condition, long version) implements KeyOperation {}

  /// Returns a time such that the operation must see every write acknowledged before that time.
  static long asOf(Operation operation) {
    if (!(operation.action() instanceof Action.Get(var _, var level))) {
      return operation.startNanos();
    }
    return switch (level) {
      case ReadLevel.Linearizable() -> operation.startNanos();
      case ReadLevel.Bounded(var age) -> operation.startNanos() - age.toNanos();
      // The receipt says what such a read must have seen: see ReceiptChecker.
      case ReadLevel.Session(var _), ReadLevel.Stale() -> Long.MIN_VALUE;
    };
  }
}
