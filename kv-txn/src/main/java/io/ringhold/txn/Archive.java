package io.ringhold.txn;

import java.util.ArrayList;
import java.util.List;

/// The finished rows of a shard, by which it recognizes retries and late commands.
///
/// When they take too much room, those of the oldest transactions are forgotten. A watermark makes
/// that safe: it rises to their issue time, and the shard refuses all that is not newer.
final class Archive {
  private final Rows rows;
  private final long bytesMax;
  private long bytes;
  private long forgottenMs;

  Archive(Rows rows, long bytesMax, long forgottenMs) {
    this.rows = rows;
    this.bytesMax = bytesMax;
    this.forgottenMs = forgottenMs;
  }

  /// Takes note of a row that is in the store.
  void load(Row row) {
    bytes += row.bytes();
  }

  /// The watermark stands in for a row that is below it already.
  void keep(Row row) {
    if (!mayHaveForgotten(row.attempt().txn()) && !contains(row)) {
      rows.put(row);
      load(row);
    }
  }

  void remove(Row row) {
    if (contains(row)) {
      rows.remove(row.name());
      bytes -= row.bytes();
    }
  }

  boolean contains(Row row) {
    return row.equals(rows.get(row.name()));
  }

  boolean mayHaveForgotten(TxnId txn) {
    return txn.issuedAtMs() <= forgottenMs;
  }

  long forgottenMs() {
    return forgottenMs;
  }

  /// Frees an eighth of the room at a time, so that few commands pay for a scan.
  void trim() {
    if (bytes <= bytesMax) {
      return;
    }
    List<Row.Name> forgotten = new ArrayList<>();
    rows.scan(
        forgottenMs,
        row -> {
          TxnId txn = row.attempt().txn();
          // No later scan begins below the watermark, so nothing finished may stay there.
          if (bytes <= bytesMax - bytesMax / 8 && !mayHaveForgotten(txn)) {
            return false;
          }
          if (row.isFinished()) {
            forgotten.add(row.name());
            bytes -= row.bytes();
            forgottenMs = txn.issuedAtMs();
          }
          return true;
        });
    forgotten.forEach(rows::remove);
  }
}
