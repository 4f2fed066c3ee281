package io.ringhold.backup;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Cursor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the keys that an undo must leave alone so that it takes back no transaction in part.
///
/// If one key of a transaction stays, all its keys do, and so do those of the other transactions
/// that wrote these keys. That is a breadth-first search, with its graph and its queue on disk.
final class WholeTransactions {
  private final ScratchTable keysByTransaction;
  private final ScratchTable transactionsByKey;
  private final ScratchTable keptKeys;
  private final ScratchTable keptTransactions;
  private final ScratchTable queue;
  private boolean isEmpty = true;
  private long queued;
  private long done;

  WholeTransactions(ScratchEngine scratch) {
    keysByTransaction = new ScratchTable(scratch);
    transactionsByKey = new ScratchTable(scratch);
    keptKeys = new ScratchTable(scratch);
    keptTransactions = new ScratchTable(scratch);
    queue = new ScratchTable(scratch);
  }

  /// Notes a write of a transaction.
  ///
  /// @param key null for a key that the undo is not about, and that therefore stays
  void add(String transaction, @Nullable Bytes key) {
    Bytes id = Bytes.utf8(transaction);
    if (key == null) {
      keepTransaction(id);
    } else {
      isEmpty = false;
      keysByTransaction.add(delimited(id).concat(key));
      transactionsByKey.add(delimited(key).concat(id));
    }
  }

  boolean isEmpty() {
    return isEmpty;
  }

  /// Notes that a key stays. Call it after the last [#add].
  void keep(Bytes key) {
    if (!isEmpty && !keptKeys.has(key)) {
      keptKeys.add(key);
      forEach(transactionsByKey, key, this::keepTransaction);
    }
  }

  private void keepTransaction(Bytes id) {
    if (!keptTransactions.has(id)) {
      keptTransactions.add(id);
      queue.put(number(queued++), id);
    }
  }

  /// Whether a key has to stay, for the keys that are known to stay so far.
  boolean keeps(Bytes key) {
    while (done < queued && queue.get(number(done++)) instanceof Bytes id) {
      forEach(keysByTransaction, id, this::keep);
    }
    return !isEmpty && keptKeys.has(key);
  }

  private static void forEach(ScratchTable edges, Bytes from, Consumer<Bytes> visitor) {
    Bytes prefix = delimited(from);
    try (Cursor cursor = edges.scan(prefix)) {
      while (cursor.next()) {
        Bytes edge = cursor.key();
        visitor.accept(edge.slice(prefix.length(), edge.length()));
      }
    }
  }

  private static Bytes delimited(Bytes bytes) {
    return Bytes.wrap(Ints.toByteArray(bytes.length())).concat(bytes);
  }

  private static Bytes number(long number) {
    return Bytes.wrap(Longs.toByteArray(number));
  }
}
