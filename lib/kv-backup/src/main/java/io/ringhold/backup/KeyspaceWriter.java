package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.bytes.Bytes;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scope;
import io.ringhold.ring.Sharding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Applies the operations of a restore to one keyspace. Each key comes once, so batches may
/// overtake each other. An AVAILABLE keyspace has no batches, so it gets a few keys at a time.
final class KeyspaceWriter implements AutoCloseable {
  /// The batch limits for a STRONG keyspace. Only one batch may wait, because TTLs are relative, so
  /// time in the queue postpones the expiry of its keys.
  static final BulkWriter.Limits STRONG = new BulkWriter.Limits(4, 1, 1_000, 512 << 10);

  private static final BulkWriter.Limits AVAILABLE = new BulkWriter.Limits(4, 1, 32, 512 << 10);

  private final KvClient client;
  private final Keyspace keyspace;

  /// Maps keys to the writer's partitions, one per shard. After a split the client divides batches.
  private final Sharding sharding;

  private final LongConsumer progress;
  private final AtomicLong applied = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final BulkWriter<List<Operation>> keys;
  private final List<Operation> ofKey = new ArrayList<>();
  private final Map<Bytes, Integer> fullKeys = new ConcurrentHashMap<>();
  private long reported;

  KeyspaceWriter(KvClient client, Keyspace keyspace, LongConsumer progress) {
    this.client = client;
    this.keyspace = keyspace;
    this.progress = progress;
    sharding = keyspace.hasAvailable() ? Sharding.equal(1) : client.clusterMap().sharding();
    keys =
        new BulkWriter<>(
            sharding.shards(),
            keyspace.hasAvailable() ? AVAILABLE : STRONG,
            this::apply,
            e -> failure.compareAndSet(null, e));
  }

  /// Queues an operation. Those of one key must be added consecutively, and stay in one batch.
  void add(Operation operation) throws InterruptedException {
    if (!ofKey.isEmpty() && !Arrays.equals(ofKey.getLast().key(), operation.key())) {
      endKey();
      report();
    }
    ofKey.add(operation);
  }

  /// Sends what is queued, waits until all is applied, and returns the number of operations.
  long finish() throws InterruptedException {
    if (!ofKey.isEmpty()) {
      endKey();
    }
    keys.finish();
    report();
    return reported;
  }

  /// Returns the AVAILABLE keys with no room for all their values, each with the number written.
  Map<Bytes, Integer> fullKeys() {
    return Map.copyOf(fullKeys);
  }

  private void endKey() throws InterruptedException {
    long bytes = 0;
    for (Operation one : ofKey) {
      bytes += one.key().length + (one instanceof Operation.Put put ? put.value().length : 0);
    }
    var _ = keys.add(sharding.shardOf(ofKey.getFirst().key()), List.copyOf(ofKey), bytes);
    ofKey.clear();
  }

  private void report() {
    if (failure.get() instanceof Throwable e) {
      throw unchecked(e);
    }
    if (applied.get() > reported) {
      reported = applied.get();
      progress.accept(reported);
    }
  }

  private void apply(List<List<Operation>> batch) throws InterruptedException {
    List<Operation> operations = batch.stream().flatMap(List::stream).toList();
    if (keyspace.hasAvailable()) {
      singly(
          batch,
          new AvailableWriter(client.available(keyspace.getName()), keyspace, fullKeys)::apply);
    } else if (!isApplied(operations)) {
      // An earlier attempt of the restore has written some of the keys. They stay as they are.
      singly(batch, this::isApplied);
    }
    applied.addAndGet(operations.size());
  }

  /// Applies the items of a batch one by one, all at once.
  static <T> void singly(List<T> batch, Consumer<T> apply) throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var call : batch.stream().map(key -> threads.submit(() -> apply.accept(key))).toList()) {
        var _ = call.get();
      }
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }

  private boolean isApplied(List<Operation> operations) {
    try {
      client.batch(keyspace.getName(), operations, Scope.PER_SHARD);
      return true;
    } catch (KvException e) {
      if (!isFailedCondition(e)) {
        throw e;
      }
      return false;
    }
  }

  private static boolean isFailedCondition(KvException e) {
    return e.metadata().getOrDefault("part_reason", e.reason()).equals("CONDITION_FAILED");
  }

  static RuntimeException unchecked(@Nullable Throwable e) {
    return e instanceof KvException failure ? failure : new IllegalStateException(e);
  }

  @Override
  public void close() {
    keys.close();
  }
}
