package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store of one shard. Reads see all earlier writes. What one log entry has changed survives
/// whole or not at all, together with the [Marks] behind it.
public interface Rows {
  /// A split ends this for some keys, and nothing ever begins it. It may be true of keys that were
  /// never the shard's own: nobody sends those to it.
  boolean owns(Bytes key);

  /// Null if the key is absent, or has expired by [Marks#nowMs].
  @Nullable Value value(Bytes key);

  /// How many keys of the range have a [#value]. It stops counting at `atMost`.
  int count(KeyRange range, int atMost);

  boolean isLease(Bytes key);

  /// Whether a write of the key would delete others.
  boolean hasAttachedKeys(Bytes key);

  /// Whether the key goes with a lease whose time is over. The shard ends such a lease as soon as
  /// none of its keys has an intent.
  boolean isDue(Bytes key);

  /// What the edit would make of its key now. It changes no key and no row.
  Write.Effect effect(Write.Edit edit);

  /// Changes the keys for all to see at once, and gives them higher versions.
  ///
  /// @param writes with each edit replaced by its effect
  List<Written> write(List<Write> writes, TxnId txn, long timeMs);

  /// A finished row may be gone once [Limits#keepMs] have passed since it was issued.
  @Nullable Row get(Row.Name name);

  /// Replaces the row of the same name.
  void put(Row row);

  void remove(Row.Name name);

  /// Shows the rows under the shard's own keys, of transactions that were issued from this time on.
  void scan(long issuedFromMs, Consumer<Row> visitor);
}
