package io.ringhold.client;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads, changes and conditionally writes one key, and retries conflicts within one deadline.
record CompareAndSetLoop<V>(
    KvClient client, String keyspace, StoreEncoding<V> encoding, String key) {
  V run(byte @Nullable [] initial, UnaryOperator<V> change) {
    var timer = new ConflictRetryTimer(client, this::outOfTime);
    while (true) {
      Entry found =
          timer
              .client()
              .get(keyspace, encoding.key(key), ReadLevel.LINEARIZABLE)
              .entry()
              .orElse(null);
      byte[] old = found == null ? initial : found.value();
      if (old == null) {
        throw missing();
      }
      V value = change.apply(encoding.decode(key, old));
      Condition unchanged =
          found == null ? Condition.IF_ABSENT : Condition.ifVersion(found.version());
      if (write(encoding.encode(key, value), unchanged, timer)) {
        return value;
      }
      timer.pause();
    }
  }

  private boolean write(byte[] value, Condition unchanged, ConflictRetryTimer timer) {
    try {
      timer.client().putKeepingTtl(keyspace, encoding.key(key), value, unchanged);
      return true;
    } catch (ConditionFailedException e) {
      return false;
    }
  }

  private KvException missing() {
    return new RefusedException(
        "KEY_MISSING",
        "the key '%s' does not exist, so nothing was written; put it first, or give update an initial value"
            .formatted(encoding.fullKey(key)));
  }

  private String outOfTime() {
    return "the update of '%s' ran out of time, because others kept writing the key or the function is slow"
        .formatted(encoding.fullKey(key));
  }
}
