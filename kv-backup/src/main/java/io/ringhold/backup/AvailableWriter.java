package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Siblings;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores and deletes single keys of an AVAILABLE keyspace. Each operation can be repeated, as
/// long as nobody else writes its key.
///
/// @param tooLarge is told of each key that has no room for one more value
record AvailableWriter(AvailableKeyspace keys, Keyspace keyspace, Consumer<String> tooLarge) {
  private static final int ATTEMPTS = 3;

  void apply(Operation operation) {
    byte[] key = operation.key();
    byte[] value = operation instanceof Operation.Put put ? put.value() : null;
    if (keyspace.getAvailable().getPolicy() == Available.Policy.COUNTER) {
      setCount(key, value == null ? 0 : Long.parseLong(new String(value, UTF_8)));
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        write(key, value);
        return;
      } catch (KvException e) {
        // An error with a `limit` is about the keyspace's settings, which the user can raise.
        if (e.reason().equals("LIMIT_EXCEEDED") && !e.metadata().containsKey("limit")) {
          tooLarge.accept(
              "'%s' in keyspace %s".formatted(new String(key, UTF_8), keyspace.getName()));
          return;
        }
        if (e.kind() != KvException.Kind.INDETERMINATE || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// A value that is written twice is stored twice, and counts for the limits of its key.
  private void write(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      keys.delete(key, "");
    } else if (keys.get(key).values().stream().noneMatch(has -> Arrays.equals(has, value))) {
      boolean isSet = keyspace.getAvailable().getPolicy() == Available.Policy.ADD_WINS_SET;
      var _ = isSet ? keys.add(key, value) : keys.put(key, value, "");
    }
  }

  /// Reads all replicas, because only one may have the increment of an interrupted restore. After a
  /// failure the restore stops: a retry now could overtake the first increment.
  private void setCount(byte[] key, long wanted) {
    Siblings now = keys.withQuorums(keyspace.getAvailable().getQuorums().getN(), 0).get(key);
    if (now.values().isEmpty() || now.count() != wanted) {
      keys.increment(key, wanted - now.count());
    }
  }
}
