package io.ringhold.verify.workload;

import static io.ringhold.verify.history.Outcome.Failed.SAYS_NOTHING;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ringhold.client.BatchResult;
import io.ringhold.client.KvException;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Outcome;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// Divides a batch into one history operation for each shard, because each shard's part succeeds or
/// fails on its own.
///
/// @param puts in the order in which they are sent
record CrossShardBatch(List<Action.Put> puts, SortedMap<Integer, List<Action.Put>> byShard) {
  static CrossShardBatch of(List<Action.Put> puts, ToIntFunction<String> shardOf) {
    return new CrossShardBatch(
        puts,
        puts.stream()
            .collect(groupingBy(put -> shardOf.applyAsInt(put.key()), TreeMap::new, toList())));
  }

  /// Splits a successful batch response into each shard's outcome, with its receipt and versions.
  Map<Action.Batch, Outcome> answered(BatchResult result) {
    Map<Action.Batch, Outcome> outcomes = new LinkedHashMap<>();
    Iterator<io.ringhold.client.Receipt> receipts = result.receipts().iterator();
    for (List<Action.Put> part : byShard.values()) {
      List<Long> versions =
          part.stream().map(put -> result.versions().get(puts.indexOf(put))).toList();
      outcomes.put(new Action.Batch(part), new Outcome.Ok(receipts.next(), versions, List.of()));
    }
    return outcomes;
  }

  /// Converts a batch's error into an outcome for each shard's part: all failed, or all unknown.
  /// Only the shard that the error names gets the details of a failed condition.
  Map<Action.Batch, Outcome> failed(KvException e) {
    Outcome whole = OperationRecorder.failure(e);
    Map<Action.Batch, Outcome> outcomes = new LinkedHashMap<>();
    byShard.forEach((shard, part) -> {
      boolean isNamed = shard.toString().equals(e.metadata().get("shard"));
      outcomes.put(
          new Action.Batch(part),
          switch (whole) {
            case Outcome.Failed(var reason, int inWhole, long current)
                when isNamed && current != SAYS_NOTHING ->
                new Outcome.Failed(reason, part.indexOf(puts.get(inWhole)), current);
            case Outcome.Failed _ -> new Outcome.Failed(e.reason(), SAYS_NOTHING);
            case Outcome.Unknown(var reason)
                when e.metadata().get("part_reason") instanceof String ofPart ->
                new Outcome.Unknown(reason + " after " + ofPart);
            case Outcome.Ok _, Outcome.Unknown _ -> whole;
          });
    });
    return outcomes;
  }
}
