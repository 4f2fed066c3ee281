package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction's stored lock, end marker or decision. Each belongs to a key, and moves with it.
public sealed interface TxnRow {
  /// The estimated size of a row apart from its keys and values.
  int OVERHEAD_BYTES = 128;

  Attempt attempt();

  Bytes key();

  /// @param attempt null for the decision, which all attempts share
  record Name(TxnId txn, Bytes key, @Nullable Attempt attempt) {
    public static Name of(Attempt attempt, Bytes key) {
      return new Name(attempt.txn(), key, attempt);
    }

    static Name ofDecision(Attempt attempt) {
      return new Name(attempt.txn(), attempt.anchor(), null);
    }
  }

  /// A lock that an attempt holds or waits for on a key. Only read locks can share a key.
  sealed interface Lock extends TxnRow {
    boolean writes();

    /// Returns when the lock was taken or queued, in ms of the shard's monotonic elapsed time.
    long sinceMs();
  }

  /// A place in the queue for a key: younger attempts do not overtake it.
  record Claim(Attempt attempt, Bytes key, boolean writes, long sinceMs) implements Lock {}

  /// A held lock, which keeps a key as it was prepared until the attempt is resolved.
  ///
  /// @param write the staged write; null if the key is only read or checked
  /// @param timeMs the time of the prepare. The commit time is not earlier
  /// @param expiresAtMs the expiry of the value found. Nobody may see it expired before the resolve
  record Intent(
      Attempt attempt,
      Bytes key,
      @Nullable TxnWrite write,
      long sinceMs,
      long timeMs,
      long expiresAtMs)
      implements Lock {
    @Override
    public boolean writes() {
      return write != null;
    }
  }

  /// Marks that the attempt was resolved at this key, and must not be prepared here again. At the
  /// anchor, and without a decision, this is the record of its abort.
  ///
  /// @param written the result of the attempt's write of the key; null if it wrote nothing
  record Ended(Attempt attempt, Bytes key, @Nullable TxnWriteResult written) implements TxnRow {}

  /// The recorded answer to a transaction, and the attempt that reached it.
  ///
  /// @param written the results of the writes that the deciding log entry applied
  /// @param unresolved keys that may still have its intents. While there are any, it is *open*
  /// @param sinceMs when it was recorded, on the shard's clock of elapsed time
  record Decision(
      Attempt attempt,
      TxnAnswer answer,
      Map<Bytes, TxnWriteResult> written,
      List<Bytes> unresolved,
      long sinceMs)
      implements TxnRow {
    @Override
    public Bytes key() {
      return attempt.anchor();
    }

    IntentResolution resolutionOf(Attempt asked) {
      return asked.equals(attempt) ? answer.resolution() : new IntentResolution.Aborted();
    }

    Decision withUnresolved(List<Bytes> keys) {
      return new Decision(attempt, answer, written, keys, sinceMs);
    }
  }

  default Name name() {
    return switch (this) {
      case Lock _, Ended _ -> Name.of(attempt(), key());
      case Decision _ -> Name.ofDecision(attempt());
    };
  }

  /// Whether this is an end marker or a fully applied decision, kept only to answer late commands.
  default boolean isFinished() {
    return switch (this) {
      case Lock _ -> false;
      case Ended _ -> true;
      case Decision decision -> decision.unresolved().isEmpty();
    };
  }

  /// Returns the row's estimated size, which counts against a shard's transaction memory limit.
  default long bytes() {
    long content =
        switch (this) {
          case Intent intent
              when intent.write() instanceof TxnWrite write
                  && write.value() instanceof Bytes value ->
              value.length();
          case Lock _, Ended _ -> 0;
          case Decision(var _, var answer, var written, var unresolved, var _) ->
              answer.bytes()
                  + Stream.concat(written.keySet().stream(), unresolved.stream())
                      .mapToLong(key -> OVERHEAD_BYTES + key.length())
                      .sum();
        };
    return OVERHEAD_BYTES + attempt().anchor().length() + key().length() + content;
  }
}
