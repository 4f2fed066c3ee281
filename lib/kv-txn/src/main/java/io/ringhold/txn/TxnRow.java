package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction's stored lock, end marker or decision. Each belongs to a key, and moves with it.
public sealed interface TxnRow {
  /// What a row takes besides its keys and values, roughly.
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

  /// A key that an attempt has, or waits for. Only those that do not write it can share it.
  sealed interface Lock extends TxnRow {
    boolean writes();

    /// In the shard's elapsed time.
    long sinceMs();
  }

  /// A place in the queue for a key: younger attempts do not overtake it.
  record Claim(Attempt attempt, Bytes key, boolean writes, long sinceMs) implements Lock {}

  /// Keeps a key as it was prepared, until the attempt is resolved.
  ///
  /// @param write null if the key is only read, or has a condition
  /// @param timeMs of the prepare. The commit time is not earlier
  /// @param expiresAtMs of the value that it found. Nobody may see it gone before the resolve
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

  /// The attempt was resolved at this key, and must not be prepared here again. At the anchor, and
  /// without a decision, this is the record of its abort.
  ///
  /// @param written null unless it has written the key
  record Ended(Attempt attempt, Bytes key, @Nullable TxnWriteResult written) implements TxnRow {}

  /// The answer to a transaction, and the attempt that brought it.
  ///
  /// @param written by the entry that decided
  /// @param unresolved keys that may still have its intents. While there are any, it is *open*
  /// @param sinceMs in the shard's elapsed time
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

  /// Whether it only serves to recognize what comes late.
  default boolean isFinished() {
    return switch (this) {
      case Lock _ -> false;
      case Ended _ -> true;
      case Decision decision -> decision.unresolved().isEmpty();
    };
  }

  /// What counts against the [TxnLimits].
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
