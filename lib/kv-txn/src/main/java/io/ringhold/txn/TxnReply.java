package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;

/// A shard's response to a [TxnLogCommand].
public sealed interface TxnReply {
  /// The id that belongs to an idempotency key. It is that of another request if the key is reused.
  record Registered(TxnId txn) implements TxnReply {}

  /// A shard's vote on its prepared part. Only a vote to commit has left intents.
  record Voted(TxnAnswer answer) implements TxnReply {}

  /// Other attempts lock the keys. The sender is queued for them, and should retry soon.
  ///
  /// @param younger the blocking attempts that the sender must resolve, to avoid a deadlock
  record Blocked(List<LockHolder> younger) implements TxnReply {}

  /// The transaction is decided, by this attempt or another.
  record Decided(TxnRow.Decision decision) implements TxnReply {}

  /// The attempt cannot continue in this shard. In reply to any command but a prepare, this proves
  /// that it has not committed and never will.
  record Aborted() implements TxnReply {}

  /// The command was carried out, and has no vote or decision to report.
  ///
  /// @param written the results of the writes at the resolved keys, by this or an earlier resolve
  record Done(Map<Bytes, TxnWriteResult> written) implements TxnReply {}

  record Refused(TxnFailureReason reason) implements TxnReply {}

  /// A key belongs to another shard, or the shard is on other nodes.
  record Elsewhere() implements TxnReply {}

  /// No reply has come in time. The server code that runs the state machine reports this.
  record Silent() implements TxnReply {}

  /// Returns the size of the keys and values in the vote or decision of this reply, or 0.
  default long answerBytes() {
    return switch (this) {
      case Voted(var answer) -> answer.bytes();
      case Decided(var decision) -> decision.answer().bytes();
      default -> 0;
    };
  }
}
