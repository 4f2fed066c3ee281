package io.ringhold.client;

import io.ringhold.api.v1.BatchOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Collects the writes for [Store#batch]. A key that is incremented, or gets another time to live,
/// can be written only once.
public final class Batch<V> {
  private final Layout<V> layout;
  private final Wire.Guard guard;
  final List<BatchOperation> operations = new ArrayList<>();

  Batch(Layout<V> layout, Wire.Guard guard) {
    this.guard = guard;
    this.layout = layout;
  }

  /// @param options any but [WriteOption#keepTtl]
  public Batch<V> put(String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    if (all.keepsTtl) {
      throw new IllegalArgumentException("a batch cannot keep a time to live; give it with ttl");
    }
    operations.add(
        Wire.operation(
            new Operation.Put(layout.key(key), layout.encode(key, value), all.condition, all.ttl),
            guard));
    return this;
  }

  public Batch<V> delete(String key, WriteOption... condition) {
    operations.add(
        Wire.operation(
            new Operation.Delete(layout.key(key), WriteOption.onlyCondition(condition)), guard));
    return this;
  }

  /// @param options as for [Store#increment]
  public Batch<V> increment(String key, long by, WriteOption... options) {
    var all = WriteOption.all(options);
    var edit = BatchOperation.Edit.newBuilder();
    edit.getIncrementBuilder().setBy(by).setTtlMs(Wire.ttlMs(all.ttl));
    return edit(key, all.condition, edit);
  }

  /// If the key does not exist, the batch fails with `NO_SUCH_KEY`.
  public Batch<V> expire(String key, Duration ttl, WriteOption... condition) {
    var edit = BatchOperation.Edit.newBuilder().setTtlMs(Wire.ttlMs(WriteOption.ttl(ttl).ttl));
    return edit(key, WriteOption.onlyCondition(condition), edit);
  }

  /// If the key does not exist, the batch fails with `NO_SUCH_KEY`.
  public Batch<V> persist(String key, WriteOption... condition) {
    return edit(
        key, WriteOption.onlyCondition(condition), BatchOperation.Edit.newBuilder().setTtlMs(0));
  }

  private Batch<V> edit(String key, Condition condition, BatchOperation.Edit.Builder edit) {
    edit.setKey(Wire.bytes(layout.key(key))).setCondition(Wire.condition(condition, guard));
    operations.add(BatchOperation.newBuilder().setEdit(edit).build());
    return this;
  }
}
