package io.ringhold.server.shard;

import io.ringhold.txn.TxnReply;
import java.util.List;

/// The result of a [Command]: what the shard did, a refusal, or that the effect is unknown.
public sealed interface Outcome {
  /// @param firstVersion the version of the first operation; each following one has one more
  /// @param existed for each operation, whether its key had a value before; false for an
  ///   unconditional put, which does not look it up
  /// @param number the numeric result of an edit, as in [ReadModifyWrite.Stored]; otherwise 0
  record Written(Receipt receipt, long firstVersion, List<Boolean> existed, long number)
      implements Outcome {
    public Written(Receipt receipt, long firstVersion, List<Boolean> existed) {
      this(receipt, firstVersion, existed, 0);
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
