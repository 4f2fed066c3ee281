package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Outcome;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A workload that writes a value with a short TTL, reads it until it has expired, and replaces it.
final class TtlWorkload implements Workload {
  private static final int TTL_MILLIS_MIN = 1_000;
  private static final int TTL_MILLIS_MAX = 5_000;

  /// The longest random pause after a step. It limits the reads of each value to a few hundred.
  private static final int PAUSE_MILLIS_MAX = 100;

  private final String key;

  /// The version of the newest value that any client has written.
  private volatile long lastVersion;

  TtlWorkload(int number) {
    key = "ttl/" + number;
  }

  @Override
  public void step(WorkloadClient client) {
    Random random = client.random();
    int dice = random.nextInt(400);
    if (dice == 0) {
      put(client, Condition.NONE); // its time begins anew
    } else if (dice < 40) {
      put(client, Condition.IF_ABSENT); // mostly refused
    } else if (client.get(key) instanceof Outcome.Ok(var _, var _, var entries, var _)
        && entries.isEmpty()) {
      // An expired value has no version any more, so the second one is refused.
      put(client, random.nextBoolean() ? Condition.IF_ABSENT : Condition.ifVersion(lastVersion));
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(PAUSE_MILLIS_MAX)));
  }

  private void put(WorkloadClient client, Condition condition) {
    var ttl = Duration.ofMillis(client.random().nextInt(TTL_MILLIS_MIN, TTL_MILLIS_MAX));
    if (client.put(key, client.unique(), condition, ttl)
        instanceof Outcome.Ok(var _, var versions, var _, var _)) {
      lastVersion = versions.getFirst();
    }
  }
}
