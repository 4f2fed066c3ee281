package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Available;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Siblings;

/// Restores and deletes single keys of an AVAILABLE keyspace. Each operation can be repeated, as
/// long as nobody else writes its key.
record AvailableWriter(AvailableKeyspace keyspace, Available settings) {
  private static final int ATTEMPTS = 3;

  void apply(Operation operation) {
    byte[] key = operation.key();
    byte[] value = operation instanceof Operation.Put put ? put.value() : null;
    if (settings.getPolicy() == Available.Policy.COUNTER) {
      count(key, value == null ? 0 : Long.parseLong(new String(value, UTF_8)));
    } else if (value == null) {
      retried(() -> keyspace.delete(key, ""));
    } else if (settings.getPolicy() == Available.Policy.ADD_WINS_SET) {
      retried(() -> keyspace.add(key, value));
    } else {
      retried(() -> keyspace.put(key, value, "")); // equal siblings show once
    }
  }

  /// It reads all replicas: an increment of an interrupted restore may be on only one. It does not
  /// retry, because the first increment could still be on its way.
  private void count(byte[] key, long wanted) {
    Siblings now = keyspace.withQuorums(settings.getQuorums().getN(), 0).get(key);
    if (now.values().isEmpty() || now.count() != wanted) {
      keyspace.increment(key, wanted - now.count());
    }
  }

  private static void retried(Runnable write) {
    for (int attempt = 1; ; attempt++) {
      try {
        write.run();
        return;
      } catch (KvException e) {
        if (e.kind() != KvException.Kind.INDETERMINATE || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
