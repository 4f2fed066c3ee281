package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [Participant]'s interface to its shard's store. Reads see all earlier writes. The changes of
/// one log entry persist atomically, together with the [TxnWatermarks] after it.
public interface TxnStorage {
  /// Whether the key is the shard's. A split can make this false, and nothing makes it true again.
  /// It may be true for keys that were never the shard's own, because nobody sends those to it.
  boolean owns(Bytes key);

  /// Returns the key's value, or null if it is absent or has expired by the shard's time.
  @Nullable Value value(Bytes key);

  /// Returns what [#value] does, but with empty bytes, so that a large value need not be read.
  @Nullable Value withoutBytes(Bytes key);

  /// Counts the keys of the range that have an unexpired value, but stops at `atMost`.
  int count(KeyRange range, int atMost);

  boolean isLease(Bytes key);

  /// Whether the key is a lease with attached keys, which a write of the key would delete.
  boolean hasAttachedKeys(Bytes key);

  /// Whether the key belongs to a lease that has run out. The shard ends such a lease as soon as no
  /// transaction holds a lock on any of its keys.
  boolean isDue(Bytes key);

  /// Computes what an edit, such as an increment, would make of the key's value. It writes nothing.
  TxnWrite.Effect effect(TxnWrite.Edit edit);

  /// Applies the writes atomically, with new versions, and returns their results in order.
  ///
  /// @param writes the writes, with each edit replaced by its effect
  List<TxnWriteResult> write(List<TxnWrite> writes, TxnId txn, long timeMs);

  /// Returns a transaction's lock, end marker or decision, or null. One that needs no more work may
  /// be gone [TxnLimits#keepMs(TxnId)] after the transaction was issued.
  @Nullable TxnRow get(TxnRow.Name name);

  /// Stores a row, replacing any row of the same name.
  void put(TxnRow row);

  void remove(TxnRow.Name name);

  /// Returns the id that an idempotency key has at this anchor, or null if it is not remembered.
  @Nullable TxnId registered(Bytes key, Bytes anchor);

  /// Remembers the id of an idempotency key, for less than [TxnLimits#registeredKeepMs].
  void register(Bytes key, Bytes anchor, TxnId txn);

  /// Visits this shard's locks, end markers and decisions of transactions issued from this time on.
  void scan(long issuedFromMs, Consumer<TxnRow> visitor);
}
