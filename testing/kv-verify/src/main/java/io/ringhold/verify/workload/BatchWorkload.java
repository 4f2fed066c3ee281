package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// A workload of batches across shards, in which each shard's part succeeds or fails on its own.
final class BatchWorkload implements Workload {
  private static final int KEYS = 6;

  /// One batch in this many has a put-if-absent. That put is usually refused, and the outcome of
  /// the batch on its other shards then stays unknown.
  private static final int BATCHES_PER_CONDITION = 30;

  private final String prefix;

  BatchWorkload(int number) {
    prefix = "split/" + number + "/";
  }

  @Override
  public void step(WorkloadClient client) {
    Random random = client.random();
    if (random.nextInt(3) == 0) {
      client.get(prefix + random.nextInt(KEYS));
      return;
    }
    int conditional = random.nextInt(BATCHES_PER_CONDITION * KEYS);
    List<Action.Put> puts =
        IntStream.range(0, KEYS)
            .filter(key -> random.nextBoolean() || key == conditional)
            .mapToObj(key ->
                new Action.Put(
                    prefix + key,
                    client.unique(),
                    key == conditional ? Condition.IF_ABSENT : Condition.NONE))
            .toList();
    if (!puts.isEmpty()) {
      client.split(puts);
    }
  }
}
