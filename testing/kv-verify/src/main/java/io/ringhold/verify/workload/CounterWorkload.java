package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Outcome;

/// A workload that reads a counter and increments it with compare-and-set.
final class CounterWorkload implements Workload {
  private final String key;

  CounterWorkload(int number) {
    key = "counter/" + number;
  }

  @Override
  public void step(WorkloadClient client) {
    if (client.get(key) instanceof Outcome.Ok(var _, var _, var entries, var _)) {
      if (entries.isEmpty()) {
        client.put(key, "1 " + client.unique(), Condition.IF_ABSENT);
      } else {
        Outcome.Found found = entries.getFirst();
        long count = Long.parseLong(found.value().substring(0, found.value().indexOf(' ')));
        client.put(key, count + 1 + " " + client.unique(), Condition.ifVersion(found.version()));
      }
    }
  }
}
