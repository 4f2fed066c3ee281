package io.ringhold.client;

import java.util.ArrayList;
import java.util.List;

/// Collects the puts and deletes for [Store#batch].
public final class Batch<V> {
  private final Layout<V> layout;
  final List<Operation> operations = new ArrayList<>();

  Batch(Layout<V> layout) {
    this.layout = layout;
  }

  /// @param options any but [WriteOption#keepTtl]
  public Batch<V> put(String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    if (all.keepsTtl) {
      throw new IllegalArgumentException("a batch cannot keep a time to live; give it with ttl");
    }
    operations.add(
        new Operation.Put(layout.key(key), layout.encode(key, value), all.condition, all.ttl));
    return this;
  }

  public Batch<V> delete(String key, WriteOption... condition) {
    operations.add(new Operation.Delete(layout.key(key), WriteOption.onlyCondition(condition)));
    return this;
  }
}
