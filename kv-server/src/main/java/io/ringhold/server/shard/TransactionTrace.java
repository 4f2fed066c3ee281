package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Shard;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnRow;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the rows of one shard say about a transaction.
///
/// @param anchor the beginning of the storage key whose shard decides
/// @param committedAtMs 0 unless the kind is [Kind#COMMITTED]
public record TransactionTrace(
    String id, Kind kind, Bytes anchor, long anchorHash, long committedAtMs) {
  /// The most open transactions that a shard reports, and also the most finished ones.
  public static final int MAX = 200;

  private static final int ANCHOR_BYTES_MAX = Integer.BYTES + 128;

  public enum Kind {
    /// The transaction has intents here, or has committed here and may have intents elsewhere.
    OPEN,
    /// This shard decided to commit the transaction. Its other shards are no longer recorded.
    COMMITTED,
    /// The transaction has written here, because the shard that decides it had committed it.
    WRITTEN
  }

  /// Returns the newest open and finished transactions of a store, which must not change meanwhile.
  public static List<TransactionTrace> in(Shard store, Arc arc) {
    var open = new LinkedHashSet<TransactionTrace>();
    var finished = new LinkedHashSet<TransactionTrace>();
    new TransactionRowStore(store, new InternalRows(store))
        .scan(
            arc,
            0,
            row -> {
              if (of(row) instanceof TransactionTrace trace) {
                var traces = trace.kind == Kind.OPEN ? open : finished;
                if (traces.add(trace) && traces.size() > MAX) {
                  traces.removeFirst();
                }
              }
            });
    return Stream.concat(open.stream(), finished.stream()).toList();
  }

  private static @Nullable TransactionTrace of(TxnRow row) {
    return switch (row) {
      case TxnRow.Intent intent when intent.writes() -> of(row, Kind.OPEN, 0);
      case TxnRow.Decision decision when !decision.isFinished() -> of(row, Kind.OPEN, 0);
      case TxnRow.Decision decision when decision.answer() instanceof TxnAnswer.Committed commit ->
          of(row, Kind.COMMITTED, commit.timeMs());
      case TxnRow.Ended ended when ended.written() != null -> of(row, Kind.WRITTEN, 0);
      default -> null;
    };
  }

  private static TransactionTrace of(TxnRow row, Kind kind, long committedAtMs) {
    Bytes anchor = row.attempt().anchor();
    return new TransactionTrace(
        ShardTransactions.id(row.attempt().txn()),
        kind,
        anchor.slice(0, Math.min(anchor.length(), ANCHOR_BYTES_MAX)),
        StorageKeys.hash(anchor),
        committedAtMs);
  }
}
