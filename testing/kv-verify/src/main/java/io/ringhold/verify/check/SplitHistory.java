package io.ringhold.verify.check;

import io.ringhold.ring.KeyHash;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Detects shard splits in a history, and breaks its cross-shard batches into single-key writes.
public final class SplitHistory {
  private SplitHistory() {}

  /// Whether a shard was split: a response came from a shard beyond the initial count `shards`.
  public static boolean is(List<Operation> history, int shards) {
    return history.stream()
        .anyMatch(operation ->
            operation.outcome() instanceof Outcome.Ok ok
                && ok.receipt() != null
                && ok.receipt().shard() >= shards);
  }

  /// Breaks a batch into one operation for each key, because after a shard split its keys may be in
  /// different shards. A batch whose keys share a hash tag, and any other operation, is unchanged.
  static Stream<Operation> apart(Operation operation) {
    return operation.action() instanceof Action.Batch(var puts) && !isOfOneTag(puts)
        ? IntStream.range(0, puts.size()).mapToObj(index -> part(operation, puts, index))
        : Stream.of(operation);
  }

  private static boolean isOfOneTag(List<Action.Put> puts) {
    return puts.size() > 1
        && puts.stream().mapToLong(put -> hash(put.key())).distinct().count() == 1;
  }

  private static Operation part(Operation batch, List<Action.Put> puts, int index) {
    Outcome outcome =
        switch (batch.outcome()) {
          // Nobody knows whose receipt it is.
          case Outcome.Ok ok -> new Outcome.Ok(null, List.of(ok.versions().get(index)), List.of());
          case Outcome.Failed(var reason, var operation, var current) ->
              new Outcome.Failed(
                  reason, operation == index ? current : Outcome.Failed.SAYS_NOTHING);
          case Outcome.Unknown unknown -> unknown;
        };
    return new Operation(
        batch.process(),
        batch.request() == null ? null : puts.get(index).value(),
        puts.get(index),
        batch.startNanos(),
        batch.endNanos(),
        outcome);
  }

  private static long hash(String key) {
    return KeyHash.of(key.getBytes(StandardCharsets.UTF_8));
  }
}
