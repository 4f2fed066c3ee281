package io.ringhold.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Collects the writes for [Store#batch]. A key that is incremented, or gets another time to live,
/// can be written only once.
public final class Batch<V> {
  private final StoreEncoding<V> encoding;
  final List<Mutation> mutations = new ArrayList<>();

  Batch(StoreEncoding<V> encoding) {
    this.encoding = encoding;
  }

  /// @param options any options except [WriteOption#keepTtl]
  public Batch<V> put(String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    if (all.keepsTtl) {
      throw new IllegalArgumentException("a batch cannot keep a time to live; give it with ttl");
    }
    return add(
        new Operation.Put(encoding.key(key), encoding.encode(key, value), all.condition, all.ttl));
  }

  public Batch<V> delete(String key, WriteOption... condition) {
    return add(new Operation.Delete(encoding.key(key), WriteOption.onlyCondition(condition)));
  }

  /// @param options as for [Store#increment]
  public Batch<V> increment(String key, long by, WriteOption... options) {
    var all = WriteOption.all(options);
    return add(new Edit.Increment(encoding.key(key), by, all.condition, all.ttl));
  }

  /// Sets a key's time to live. If the key does not exist, the batch fails with `NO_SUCH_KEY`.
  public Batch<V> expire(String key, Duration ttl, WriteOption... condition) {
    return setTtl(key, WriteOption.ttl(ttl).ttl, condition);
  }

  /// Removes a key's expiry. If the key does not exist, the batch fails with `NO_SUCH_KEY`.
  public Batch<V> persist(String key, WriteOption... condition) {
    return setTtl(key, Duration.ZERO, condition);
  }

  private Batch<V> setTtl(String key, Duration ttl, WriteOption... condition) {
    return add(new Edit.SetTtl(encoding.key(key), ttl, WriteOption.onlyCondition(condition)));
  }

  private Batch<V> add(Mutation mutation) {
    mutations.add(mutation);
    return this;
  }
}
