package io.ringhold.server.shard;

import io.ringhold.txn.TxnReply;
import java.util.List;

/// The result of a [Command]: what the shard did, a refusal, or that the effect is unknown.
public sealed interface Outcome {
  /// @param firstVersion version of the first operation; each following one has one more
  /// @param existed for each operation, whether its key had a value before; false for an
  ///   unconditional put, which does not look
  /// @param number of an edit, see [ReadModifyWrite.Stored]; otherwise 0
  record Written(Receipt receipt, long firstVersion, List<Boolean> existed, long number)
      implements Outcome {
    public Written(Receipt receipt, long firstVersion, List<Boolean> existed) {
      this(receipt, firstVersion, existed, 0);
    }
  }

  /// Nothing was changed: the condition of an operation did not hold.
  ///
  /// @param operation position in the write, from 0
  /// @param currentVersion version of the key's value, 0 when it has none; or one of the constants,
  ///   when the version was not the cause
  record ConditionFailed(Receipt receipt, int operation, long currentVersion) implements Outcome {
    public static final long LEASE_ENDED = -1;
    public static final long TOO_MANY_LEASES = -2;
    public static final long NOT_A_NUMBER = -3;
    public static final long OVERFLOW = -4;
    public static final long NO_SUCH_KEY = -5;
    public static final long LEASED = -6;
  }

  /// Nothing was changed by this attempt: whether an earlier attempt was applied is no longer
  /// known.
  ///
  /// @param shardTimeMs a new request that is dated by it is not too old; 0 if it is not known
  record SessionExpired(Receipt receipt, String message, long shardTimeMs) implements Outcome {}

  /// Nothing was changed, nor by an earlier attempt that the shard has judged: the client's clock
  /// is too far ahead of the shard's time. The same request will do later.
  ///
  /// @param waitMs until then
  record ClockAhead(Receipt receipt, String message, long waitMs) implements Outcome {}

  /// To a [Command.Transact].
  record Replied(Receipt receipt, TxnReply reply) implements Outcome {}

  record Marked(Receipt receipt) implements Outcome {}

  /// @param epoch the newest that the shard has been fenced with
  record Fenced(Receipt receipt, long epoch) implements Outcome {}

  record Refused(Refusal refusal) implements Outcome {}

  /// Sent to the log, answer lost: it may have been applied, now or later.
  record Indeterminate(String message) implements Outcome {}
}
