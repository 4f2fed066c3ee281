package io.ringhold.backup;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Gathers items into batches, and stores those as fast as the cluster takes them: for a restore
/// and for `kv load`.
///
/// The batches of a partition begin in the order of their items. After the first failure no further
/// batch begins. One thread adds and finishes.
public final class BulkWriter<T> implements AutoCloseable {
  /// The limit on the buffered bytes of all partitions. In a pod, `kv` has only 128 MiB of memory.
  private static final int BYTES_MAX = 16 << 20;

  /// How long a partition waits to fill a batch, since small ones cost almost as much as full ones.
  private static final Duration LINGER = Duration.ofMillis(100);

  /// The limits of each partition.
  ///
  /// @param atOnce the most batches being stored at once. With one, items are stored in order
  /// @param waiting the most full batches that may be queued before `add` blocks
  /// @param itemsMax the most items in a batch
  /// @param bytesMax the most bytes in a batch, unless one item alone has more
  public record Limits(int atOnce, int waiting, int itemsMax, int bytesMax) {}

  /// Stores one batch of items. Several threads call it at once.
  public interface Store<T> {
    void store(List<T> batch) throws InterruptedException;
  }

  private record Item<T>(T value, long bytes) {}

  private record Batch<T>(List<T> values, long bytes) {}

  private enum State {
    OPEN,
    FINISHING,
    STOPPED
  }

  private final Limits limits;
  private final Store<T> store;
  private final Consumer<Throwable> failed;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /// Guards the fields below, and those of the partitions.
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition notFull = lock.newCondition();
  private final List<Partition> partitions;
  private State state = State.OPEN;
  private long heldBytes;

  /// @param failed gets any exception of `store` immediately; the writer then stops
  public BulkWriter(int partitions, Limits limits, Store<T> store, Consumer<Throwable> failed) {
    this.limits = limits;
    this.store = store;
    this.failed = failed;
    this.partitions = Stream.generate(() -> new Partition()).limit(partitions).toList();
    for (Partition partition : this.partitions) {
      for (int i = 0; i < limits.atOnce(); i++) {
        threads.execute(partition::run);
      }
    }
  }

  /// Adds an item, blocking while its partition's queue or the shared byte budget is full. Returns
  /// false, without adding it, once the writer is finishing or has stopped.
  public boolean add(int partition, T item, long bytes) throws InterruptedException {
    lock.lock();
    try {
      Partition to = partitions.get(partition);
      while (state == State.OPEN
          && (to.has(limits.waiting()) || (heldBytes > 0 && heldBytes + bytes > BYTES_MAX))) {
        notFull.await();
      }
      if (state == State.OPEN) {
        to.add(new Item<>(item, bytes));
      }
      return state == State.OPEN;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until all added items are stored, or dropped after a failure.
  public void finish() throws InterruptedException {
    become(State.FINISHING);
    threads.shutdown();
    var _ = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  /// Waits for the batches that are under way, and drops the other items.
  @Override
  public void close() {
    become(State.STOPPED);
    threads.close();
  }

  private void become(State next) {
    lock.lock();
    try {
      state = state == State.STOPPED ? state : next;
      notFull.signal();
      partitions.forEach(partition -> partition.work.signalAll());
    } finally {
      lock.unlock();
    }
  }

  private final class Partition {
    private final Queue<Item<T>> queue = new ArrayDeque<>();
    private final Condition work = lock.newCondition();
    private long queuedBytes;

    boolean has(long batches) {
      return queue.size() >= batches * limits.itemsMax()
          || queuedBytes >= batches * limits.bytesMax();
    }

    private boolean isDue() {
      return has(1) || heldBytes > BYTES_MAX / 2;
    }

    void add(Item<T> item) {
      queue.add(item);
      queuedBytes += item.bytes();
      heldBytes += item.bytes();
      if (queue.size() == 1 || isDue()) {
        work.signal();
      }
    }

    void run() {
      try {
        for (Batch<T> batch = next(0); !batch.values().isEmpty(); batch = next(batch.bytes())) {
          store.store(batch.values());
        }
      } catch (InterruptedException | RuntimeException | Error e) {
        failed.accept(e); // else its items would be missing without a word
        become(State.STOPPED);
      }
    }

    /// Frees the previous batch's `storedBytes`, and waits for the next batch; empty means the end.
    private Batch<T> next(long storedBytes) throws InterruptedException {
      lock.lock();
      try {
        heldBytes -= storedBytes;
        notFull.signal();
        long nanos = LINGER.toNanos();
        while (state == State.OPEN && (queue.isEmpty() || (nanos > 0 && !isDue()))) {
          if (queue.isEmpty()) {
            work.await();
            nanos = LINGER.toNanos();
          } else {
            nanos = work.awaitNanos(nanos);
          }
        }
        return state == State.STOPPED ? new Batch<>(List.of(), 0) : take();
      } finally {
        lock.unlock();
      }
    }

    private Batch<T> take() {
      var values = new ArrayList<T>();
      long bytes = 0;
      while (values.size() < limits.itemsMax()
          && queue.peek() instanceof Item<T> item
          && (values.isEmpty() || bytes + item.bytes() <= limits.bytesMax())) {
        values.add(queue.remove().value());
        bytes += item.bytes();
      }
      queuedBytes -= bytes;
      notFull.signal();
      if (!queue.isEmpty()) {
        work.signal();
      }
      return new Batch<>(values, bytes);
    }
  }
}
