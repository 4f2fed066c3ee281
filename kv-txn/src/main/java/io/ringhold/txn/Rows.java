package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The store of one shard. Reads see all earlier writes. What one log entry has changed survives
/// whole or not at all, together with the [Marks] behind it.
public interface Rows {
  /// A split ends this for some keys, and nothing ever begins it.
  boolean owns(Bytes key);

  /// Null if the key is absent.
  @Nullable Value value(Bytes key);

  /// Changes a key for all to see, and gives it a higher version.
  void write(Write write, TxnId txn, long timeMs);

  @Nullable Row get(Row.Name name);

  /// Replaces the row of the same name.
  void put(Row row);

  void remove(Row.Name name);

  /// Shows the rows under the shard's own keys, of transactions that were issued later than this,
  /// in the order of their names, until the visitor returns false.
  void scan(long issuedAfterMs, Predicate<Row> visitor);
}
