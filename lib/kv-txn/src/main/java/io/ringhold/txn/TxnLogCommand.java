package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// A step of the commit protocol in a shard's Raft log. Each may come twice, late, or never.
public sealed interface TxnLogCommand {
  Attempt attempt();

  /// Asks for the id under which a transaction with an idempotency key runs. An id has a date, and
  /// a key need not, so the anchor's shard remembers the id of the first call for all retries.
  record Register(Attempt attempt, Bytes key) implements TxnLogCommand {}

  /// Commits a whole transaction whose keys are all in one shard, in a single log entry.
  record Commit(Attempt attempt, Txn txn) implements TxnLogCommand {}

  /// Checks the conditions of one shard's part, reads, and leaves an intent at each key.
  record Prepare(Attempt attempt, Txn part) implements TxnLogCommand {}

  /// Records the answer, unless the attempt was aborted or the transaction is decided already.
  ///
  /// @param keys all keys of the transaction
  record Decide(Attempt attempt, TxnAnswer answer, List<Bytes> keys) implements TxnLogCommand {}

  /// Checks, reads and writes the part of the anchor's shard, and records the answer. It follows
  /// the prepares of all other shards, so this part needs no intents.
  ///
  /// @param votes the combined vote of the other shards, without reads that are too large to record
  /// @param readBytes the size of all that the other shards have read
  /// @param prepared the keys of the other shards
  record PrepareAndDecide(
      Attempt attempt, Txn part, TxnAnswer.Committed votes, long readBytes, List<Bytes> prepared)
      implements TxnLogCommand {}

  /// Records that the transaction has failed, if one of these conditions of the anchor's shard is
  /// false. It neither waits for a lock nor takes one.
  record Check(Attempt attempt, List<TxnCondition> conditions) implements TxnLogCommand {
    public Txn part() {
      return new Txn(conditions, List.of(), List.of());
    }
  }

  /// Asks for the decision. If there is none, the attempt can never commit from now on.
  record Abort(Attempt attempt) implements TxnLogCommand {}

  /// Applies or drops the intents at these keys.
  record Resolve(Attempt attempt, List<Bytes> keys, IntentResolution resolution)
      implements TxnLogCommand {}

  /// Says that a committed attempt has no intent left, so that its decision may be forgotten.
  record Settle(Attempt attempt) implements TxnLogCommand {}

  /// Returns the keys that a shard must own to apply this command.
  default List<Bytes> target() {
    return switch (this) {
      case Commit(var _, var txn) -> txn.keys();
      case Prepare(var _, var part) -> part.keys();
      case PrepareAndDecide last -> last.part().keys();
      case Check check ->
          Stream.concat(Stream.of(attempt().anchor()), check.part().keys().stream()).toList();
      case Resolve resolve -> resolve.keys();
      case Register _, Decide _, Abort _, Settle _ -> List.of(attempt().anchor());
    };
  }
}
