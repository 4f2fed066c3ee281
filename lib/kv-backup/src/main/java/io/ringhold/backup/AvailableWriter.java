package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Siblings;
import java.util.List;
import java.util.Map;

/// Restores and deletes single keys of an AVAILABLE keyspace. Each operation can be repeated, as
/// long as nobody else writes its key.
///
/// @param fullKeys gets each key that has no room for all its values, with the number of those that
///   were written
record AvailableWriter(AvailableKeyspace keys, Keyspace keyspace, Map<Bytes, Integer> fullKeys) {
  private static final int ATTEMPTS = 3;

  /// Applies the operations of one key: a delete, or a put for each of its values.
  void apply(List<Operation> operations) {
    byte[] key = operations.getFirst().key();
    List<byte[]> values =
        operations.stream()
            .filter(Operation.Put.class::isInstance)
            .map(put -> ((Operation.Put) put).value())
            .toList();
    if (keyspace.getAvailable().getPolicy() == Available.Policy.COUNTER) {
      setCount(key, values.isEmpty() ? 0 : Long.parseLong(new String(values.getFirst(), UTF_8)));
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        write(key, values);
        return;
      } catch (KvException e) {
        if (e.kind() != KvException.Kind.INDETERMINATE || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// Replaces a key's values, or deletes it if there are none. It writes even if a read shows these
  /// values already: just one replica may have them, or another replica may have deleted them.
  ///
  /// It passes the causal context of a read, so repeated values do not pile up as siblings, and a
  /// request that arrives late does not supersede the values after it.
  private void write(byte[] key, List<byte[]> values) {
    String context = keys.get(key).context();
    if (values.isEmpty()) {
      keys.delete(key, context);
    }
    for (int i = 0; i < values.size(); i++) {
      try {
        if (keyspace.getAvailable().getPolicy() == Available.Policy.ADD_WINS_SET) {
          keys.add(key, values.get(i));
        } else {
          keys.put(key, values.get(i), i == 0 ? context : "");
        }
      } catch (KvException e) {
        // An error with a `limit` is about the keyspace's settings, which the user can raise.
        if (!e.reason().equals("LIMIT_EXCEEDED") || e.metadata().containsKey("limit")) {
          throw e;
        }
        fullKeys.put(Bytes.wrap(key), i);
        return;
      }
    }
  }

  /// Sets a counter by adding the difference. It reads all replicas, as only one may have the
  /// increment of an interrupted restore. It never retries: a retry could overtake the first try.
  private void setCount(byte[] key, long wanted) {
    Siblings now = keys.withQuorums(keyspace.getAvailable().getQuorums().getN(), 0).get(key);
    if (now.values().isEmpty() || now.count() != wanted) {
      keys.increment(key, wanted - now.count());
    }
  }
}
