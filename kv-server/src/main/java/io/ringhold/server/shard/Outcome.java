package io.ringhold.server.shard;

import io.ringhold.txn.TxnReply;
import java.util.List;

/// The result of a [Command]: what the shard did, a refusal, or that the effect is unknown.
public sealed interface Outcome {
  /// @param firstVersion the version of the first operation
  /// @param existed for each operation, whether its key had a value before; false for an
  ///   unconditional put, which does not look it up
  /// @param number the numeric result of an edit, as in [ReadModifyWrite.Stored]; otherwise 0
  /// @param scattered the version of each operation if they do not follow each other, and otherwise
  ///   empty. That happens when a split has divided a write since its first attempt
  record Written(
      Receipt receipt, long firstVersion, List<Boolean> existed, long number, List<Long> scattered)
      implements Outcome {
    public Written(Receipt receipt, long firstVersion, List<Boolean> existed, long number) {
      this(receipt, firstVersion, existed, number, List.of());
    }

    public Written(Receipt receipt, long firstVersion, List<Boolean> existed) {
      this(receipt, firstVersion, existed, 0);
    }

    public static Written of(
        Receipt receipt, List<Long> versions, List<Boolean> existed, long number) {
      long first = versions.getFirst();
      boolean haveNoGap = versions.getLast() == first + versions.size() - 1;
      return new Written(receipt, first, existed, number, haveNoGap ? List.of() : versions);
    }

    public long version(int operation) {
      return scattered.isEmpty() ? firstVersion + operation : scattered.get(operation);
    }
  }

  /// Nothing was changed: the condition of an operation did not hold.
  ///
  /// @param operation its position in the write, from 0
  /// @param currentVersion the version of the key's value, 0 when it has none; or one of the
  ///   constants, when the version was not the cause
  record ConditionFailed(Receipt receipt, int operation, long currentVersion) implements Outcome {
    public static final long LEASE_ENDED = -1;
    public static final long TOO_MANY_LEASES = -2;
    public static final long NOT_A_NUMBER = -3;
    public static final long OVERFLOW = -4;
    public static final long NO_SUCH_KEY = -5;
    public static final long LEASED = -6;
    public static final long KEY_REUSED = -7;
  }

  /// This attempt changed nothing, and the shard no longer knows whether an earlier one was
  /// applied.
  ///
  /// @param shardTimeMs the shard's time, with which a new request is not too old; 0 if unknown
  record SessionExpired(Receipt receipt, String message, long shardTimeMs) implements Outcome {}

  /// The write was not applied, by this or an earlier attempt, because the client's clock is too
  /// far ahead of the shard's time. The same request can be sent again after `waitMs`.
  record ClockAhead(Receipt receipt, String message, long waitMs) implements Outcome {}

  /// The shard's reply to a [Command.Transact].
  record Replied(Receipt receipt, TxnReply reply) implements Outcome {}

  record Marked(Receipt receipt) implements Outcome {}

  /// @param epoch the newest epoch that the shard has been fenced with
  record Fenced(Receipt receipt, long epoch) implements Outcome {}

  record Refused(Refusal refusal) implements Outcome {}

  /// The command was proposed, but its result is unknown. It may be applied, now or later.
  record Indeterminate(String message) implements Outcome {}
}
