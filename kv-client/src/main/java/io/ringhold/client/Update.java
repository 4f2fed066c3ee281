package io.ringhold.client;

import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The loop of a compare-and-set, within one deadline.
record Update<V>(KvClient client, String keyspace, Layout<V> layout, String key) {
  V run(byte @Nullable [] initial, UnaryOperator<V> change) {
    Duration time = client.options().deadline();
    var deadline = Deadline.in(time);
    // A write that the deadline cuts off is indeterminate, so no round begins shortly before it.
    var lastRound = Deadline.in(time.multipliedBy(3).dividedBy(4));
    var backoff = new Backoff();
    do {
      Entry found =
          until(deadline)
              .get(keyspace, layout.key(key), ReadLevel.LINEARIZABLE)
              .entry()
              .orElse(null);
      byte[] old = found == null ? initial : found.value();
      if (old == null) {
        throw missing();
      }
      V value = change.apply(layout.decode(key, old));
      Condition unchanged =
          found == null ? Condition.IF_ABSENT : Condition.ifVersion(found.version());
      if (write(layout.encode(key, value), unchanged, deadline)) {
        return value;
      }
    } while (pause(lastRound, backoff));
    throw outOfTime();
  }

  private boolean write(byte[] value, Condition unchanged, Deadline deadline) {
    try {
      until(deadline).putKeepingTtl(keyspace, layout.key(key), value, unchanged);
      return true;
    } catch (ConditionFailedException e) {
      return false;
    }
  }

  private KvClient until(Deadline deadline) {
    Duration left = deadline.remaining();
    if (left.isZero()) {
      throw outOfTime();
    }
    return client.withDeadline(left);
  }

  private static boolean pause(Deadline lastRound, Backoff backoff) {
    try {
      return lastRound.sleep(backoff.next(Duration.ZERO));
    } catch (InterruptedException e) {
      throw Calls.interrupted(e);
    }
  }

  private KvException missing() {
    return new RefusedException(
        "KEY_MISSING",
        "the key '%s' does not exist, so nothing was written; put it first, or give update an initial value"
            .formatted(layout.fullKey(key)),
        Map.of(),
        null);
  }

  private KvException outOfTime() {
    return new UnavailableException(
        "NOT_APPLIED",
        "the update of '%s' ran out of time, because others kept writing the key or the function is slow. Nothing was written; try again with more time"
            .formatted(layout.fullKey(key)),
        Map.of(),
        null);
  }
}
