package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Map;

/// The result that a [Coordinator] reports to the client for one call of a transaction.
public sealed interface TxnOutcome {
  /// @param written the result of each write if the transaction committed. All are applied already
  record Answered(TxnAnswer answer, Map<Bytes, TxnWriteResult> written) implements TxnOutcome {}

  /// This call has applied nothing, and never will.
  record NotApplied(TxnFailureReason reason) implements TxnOutcome {}

  /// This call may have been applied, or may be later.
  record Unknown(TxnFailureReason reason) implements TxnOutcome {}
}
