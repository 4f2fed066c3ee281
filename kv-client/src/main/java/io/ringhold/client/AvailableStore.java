package io.ringhold.client;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The keys under a prefix of an [AvailableKeyspace], with values of one type. A write is not
/// retried once a node may have begun it: it then throws [IndeterminateException].
public final class AvailableStore<V> {
  /// What a key holds.
  ///
  /// @param values the concurrent values, the elements of a set, or the count of a counter; none if
  ///   the key does not exist
  /// @param context give it to the next write of this key, which then supersedes these values
  public record Values<V>(List<V> values, String context) {}

  private final ObservedClient calls;
  private final String keyspace;
  private final StoreEncoding<V> encoding;
  private final AvailableKeyspace replicas;

  AvailableStore(
      ObservedClient calls,
      String keyspace,
      StoreEncoding<V> encoding,
      AvailableKeyspace replicas) {
    this.calls = calls;
    this.keyspace = keyspace;
    this.encoding = encoding;
    this.replicas = replicas;
  }

  /// Returns a view with other read and write quorums, each from 1 to N, or 0 for the keyspace's
  /// default. Scans do not use them.
  public AvailableStore<V> withQuorums(int r, int w) {
    return new AvailableStore<>(calls, keyspace, encoding, replicas.withQuorums(r, w));
  }

  public Values<V> get(String key) {
    Siblings found = call("get", () -> replicas.get(encoding.key(key)));
    return new Values<>(decode(key, found.values()), found.context());
  }

  /// Writes without a context, so the value becomes a sibling of the key's existing values.
  public void put(String key, V value) {
    put(key, value, "");
  }

  /// Writes a value that supersedes the values that were read with the context.
  public void put(String key, V value, String context) {
    call("put", () -> replicas.put(encoding.key(key), encoding.encode(key, value), context));
  }

  /// Writes a value that supersedes all values that the node finds for the key.
  public void replace(String key, V value) {
    call("replace", () -> replicas.replace(encoding.key(key), encoding.encode(key, value)));
  }

  /// Deletes a key: the node reads its current values, and deletes those.
  public void delete(String key) {
    delete(key, "");
  }

  /// Deletes the values that were read with this causal context. Concurrent writes survive.
  public void delete(String key, String context) {
    call("delete", () -> replicas.delete(encoding.key(key), context));
  }

  /// Adds to a counter, under the keyspace policy `COUNTER`. Read the count with [Codec#LONGS].
  public void increment(String key, long by) {
    call("increment", () -> replicas.increment(encoding.key(key), by));
  }

  /// Adds an element to a set. The keyspace must have the policy `ADD_WINS_SET`.
  public void add(String key, V element) {
    call("add", () -> replicas.add(encoding.key(key), encoding.encode(key, element)));
  }

  /// Removes an element from an `ADD_WINS_SET`. An add that the node has not seen yet survives.
  public void remove(String key, V element) {
    remove(key, element, "");
  }

  /// Removes the element, unless it was added again after the context was read.
  public void remove(String key, V element, String context) {
    call(
        "remove", () -> replicas.remove(encoding.key(key), encoding.encode(key, element), context));
  }

  /// All keys of this store, each with its values.
  public Listing<Map.Entry<String, List<V>>> scan() {
    return new Listing<>(
        encoding,
        encoding.range(""),
        () -> calls.steps("scan", keyspace, (kv, range) -> kv.scan(keyspace, range)),
        entry -> {
          String key = encoding.shortKey(entry.key());
          return Map.entry(key, decode(key, entry.values()));
        });
  }

  private List<V> decode(String key, List<byte[]> values) {
    return values.stream().map(value -> encoding.decode(key, value)).toList();
  }

  private Siblings call(String verb, Supplier<Siblings> body) {
    return calls.call(verb, keyspace, kv -> body.get());
  }
}
