package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// A workload that grows and scans a set of keys that spans all shards and several scan pages. It
/// adds the first keys in large batches, to reach that size at once, and the others one by one.
final class LargeSetWorkload implements Workload {
  /// The number of initial batches, which make the set larger than a page of 1,000 entries.
  private static final int BATCHES = 12;

  private static final int BATCH = 100;
  private static final int ADDS_PER_SCAN = 50;

  private final String prefix;
  private final AtomicInteger batches = new AtomicInteger();

  LargeSetWorkload(int number) {
    prefix = "set/" + number + "/";
  }

  @Override
  public void step(WorkloadClient client) {
    if (batches.getAndIncrement() < BATCHES) {
      client.split(IntStream.range(0, BATCH).mapToObj(_ -> element(client)).toList());
    } else if (client.random().nextInt(ADDS_PER_SCAN) == 0) {
      client.scan(prefix, client.random().nextBoolean());
    } else {
      Action.Put element = element(client);
      client.put(element.key(), element.value(), element.condition());
    }
  }

  private Action.Put element(WorkloadClient client) {
    String element = client.unique();
    return new Action.Put(prefix + element, element, Condition.IF_ABSENT);
  }
}
