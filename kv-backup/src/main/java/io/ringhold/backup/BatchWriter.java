package io.ringhold.backup;

import static java.util.stream.Collectors.groupingBy;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.Operation;
import io.ringhold.client.Scope;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Sends operations in batches, several at a time. An AVAILABLE keyspace has no batches, so it gets
/// a few single keys at a time.
final class BatchWriter implements AutoCloseable {
  private static final int OPERATIONS_MAX = 1_000;
  private static final int AVAILABLE_OPERATIONS_MAX = 32;
  private static final int BYTES = 512 * 1024;
  private static final int AT_ONCE = 4;

  private final KvClient client;
  private final Keyspace keyspace;
  private final Consumer<String> tooLarge;
  private final LongConsumer progress;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Deque<Future<Integer>> sent = new ArrayDeque<>();
  private final List<Operation> batch = new ArrayList<>();
  private long bytes;
  private long applied;

  /// @param tooLarge see [AvailableWriter]
  BatchWriter(
      KvClient client, Keyspace keyspace, Consumer<String> tooLarge, LongConsumer progress) {
    this.tooLarge = tooLarge;
    this.client = client;
    this.keyspace = keyspace;
    this.progress = progress;
  }

  /// The values of one key must follow each other. They stay in one batch.
  void add(Operation operation) throws InterruptedException {
    if (isFull() && !Arrays.equals(batch.getLast().key(), operation.key())) {
      send(AT_ONCE - 1);
    }
    batch.add(operation);
    bytes +=
        operation.key().length + (operation instanceof Operation.Put put ? put.value().length : 0);
  }

  private boolean isFull() {
    return bytes >= BYTES
        || batch.size() >= (keyspace.hasAvailable() ? AVAILABLE_OPERATIONS_MAX : OPERATIONS_MAX);
  }

  /// Waits for all answers, and returns the number of operations.
  long finish() throws InterruptedException {
    send(0);
    return applied;
  }

  private void send(int unansweredMax) throws InterruptedException {
    List<Operation> operations = List.copyOf(batch);
    batch.clear();
    bytes = 0;
    if (!operations.isEmpty()) {
      sent.add(threads.submit(() -> apply(operations)));
    }
    while (sent.size() > unansweredMax) {
      applied += result(sent.remove());
      progress.accept(applied);
    }
  }

  private int apply(List<Operation> operations) throws InterruptedException {
    if (keyspace.hasAvailable()) {
      singly(
          operations.stream().collect(groupingBy(one -> ByteBuffer.wrap(one.key()))).values(),
          new AvailableWriter(client.available(keyspace.getName()), keyspace, tooLarge)::apply);
    } else if (!isApplied(operations)) {
      // An earlier attempt of the restore has written some of the keys. They stay as they are.
      singly(operations, one -> isApplied(List.of(one)));
    }
    return operations.size();
  }

  private <T> void singly(Collection<T> parts, Consumer<T> apply) throws InterruptedException {
    for (var one : parts.stream().map(one -> threads.submit(() -> apply.accept(one))).toList()) {
      var _ = result(one);
    }
  }

  private boolean isApplied(List<Operation> operations) {
    try {
      client.batch(keyspace.getName(), operations, Scope.PER_SHARD);
      return true;
    } catch (KvException e) {
      if (!e.metadata().getOrDefault("part_reason", e.reason()).equals("CONDITION_FAILED")) {
        throw e;
      }
      return false;
    }
  }

  private static <T> T result(Future<T> call) throws InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KvException failure ? failure : new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
