package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a shard stores for transactions. Each row lies under a key, and goes where that key goes.
public sealed interface Row {
  /// What a row takes besides its keys and values, roughly.
  int OVERHEAD_BYTES = 128;

  Attempt attempt();

  Bytes key();

  /// Ordered by the age of the transaction first.
  ///
  /// @param attempt null for the decision, which all attempts share
  record Name(TxnId txn, Bytes key, @Nullable Attempt attempt) implements Comparable<Name> {
    private static final Comparator<Name> ORDER =
        Comparator.comparing(Name::txn)
            .thenComparing(Name::key)
            .thenComparing(Name::attempt, Comparator.nullsFirst(Comparator.naturalOrder()));

    static Name ofDecision(Attempt attempt) {
      return new Name(attempt.txn(), attempt.anchor(), null);
    }

    @Override
    public int compareTo(Name other) {
      return ORDER.compare(this, other);
    }
  }

  /// A key that an attempt has, or waits for. Only those that do not write it can share it.
  sealed interface Lock extends Row {
    boolean writes();

    /// In the shard's elapsed time.
    long sinceMs();
  }

  /// A place in the queue for a key: younger attempts do not overtake it.
  record Claim(Attempt attempt, Bytes key, boolean writes, long sinceMs) implements Lock {}

  /// Keeps a key as it was prepared, until the attempt is resolved.
  ///
  /// @param write null if the key is only read, or has a condition
  record Intent(Attempt attempt, Bytes key, @Nullable Write write, long sinceMs) implements Lock {
    @Override
    public boolean writes() {
      return write != null;
    }
  }

  /// The attempt was resolved at this key, and must not be prepared here again. At the anchor, and
  /// without a decision, this is the record of its abort.
  record Ended(Attempt attempt, Bytes key) implements Row {}

  /// The answer to a transaction, and the attempt that brought it.
  ///
  /// @param unresolved keys that may still have its intents. While there are any, it is *open*
  /// @param sinceMs in the shard's elapsed time
  record Decision(Attempt attempt, Answer answer, List<Bytes> unresolved, long sinceMs)
      implements Row {
    @Override
    public Bytes key() {
      return attempt.anchor();
    }

    Fate fateOf(Attempt asked) {
      return asked.equals(attempt) && answer instanceof Answer.Committed(var timeMs, var _)
          ? new Fate.Committed(timeMs)
          : new Fate.Aborted();
    }

    Decision settled() {
      return new Decision(attempt, answer, List.of(), sinceMs);
    }
  }

  default Name name() {
    return switch (this) {
      case Lock _, Ended _ -> new Name(attempt().txn(), key(), attempt());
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

  /// What counts against the [Limits].
  default long bytes() {
    long content =
        switch (this) {
          case Intent intent when intent.write() instanceof Write.Put put -> put.value().length();
          case Lock _, Ended _ -> 0;
          case Decision(var _, var answer, var unresolved, var _) ->
              answer.bytes() + unresolved.stream().mapToLong(Bytes::length).sum();
        };
    return OVERHEAD_BYTES + attempt().anchor().length() + key().length() + content;
  }
}
