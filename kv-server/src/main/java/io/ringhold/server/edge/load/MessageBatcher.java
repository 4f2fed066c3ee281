package io.ringhold.server.edge.load;

import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.time.BatchingScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Holds the small messages of many clients while the node is short of processor time, and begins
/// them together. Their reads then share one confirmation, and their writes one log entry (ADR 44).
///
/// Most clients send again as soon as they have an answer. So a batch begins when it has nearly as
/// many messages as were lately under way, or after a time that grows with the node's load.
public final class MessageBatcher {
  /// A message with this many requests or more opens no batch: it joins one or begins at once.
  static final int MESSAGE_REQUESTS_ENOUGH = 12;

  /// How many requests must be in flight for a one-request message to open a batch and wait. A few
  /// callers save little by waiting, and often depend on each other, as the users of a lock do.
  static final int SINGLE_REQUESTS_MIN = 16;

  /// The number of requests at which a batch begins without waiting for more. It is well below
  /// [AdaptiveConcurrencyLimiter#LIMIT_MIN], so that one batch does not overload a node.
  static final int BATCH_REQUESTS_ENOUGH = 128;

  /// The longest wait of a batch. It is doubled if the batch's first message has only writes.
  static final Duration DELAY_MAX = Duration.ofMillis(50);

  /// A message whose deadline is nearer than this begins at once instead of waiting for a batch.
  private static final Duration URGENT_WITHIN = Duration.ofMillis(400);

  /// The queueing delay that counts as none: even an idle node takes this long to wake a thread.
  private static final long IDLE_WAIT_NANOS = 500_000;

  /// The cap on a sample of the queueing delay, so that a single pause does not look like load.
  private static final long WAIT_NANOS_MAX = 10_000_000;

  private static final int SMOOTHING = 16;
  private static final int DELAY_PER_WAIT = 24;
  private static final double SHARE_AWAITED = 0.9;

  public interface Timer {
    /// Runs the task after the delay, and returns what cancels it.
    Runnable schedule(Duration delay, Runnable task);
  }

  /// Messages that begin together. All have arrived before the first one begins, so their reads are
  /// one [ReadBatch].
  public static final class Batch {
    private final ReadBatch readBatch = new ReadBatch();
    private final List<Consumer<Batch>> messages = new ArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicInteger unansweredInAll;
    private int size;

    private Batch(AtomicInteger unansweredInAll) {
      this.unansweredInAll = unansweredInAll;
    }

    public ReadBatch readBatch() {
      return readBatch;
    }

    /// Notes that a request of the batch was answered. It must be called once for each request.
    public void answered() {
      unanswered.decrementAndGet();
      unansweredInAll.decrementAndGet();
    }

    private void add(int requests, Consumer<Batch> begin) {
      messages.add(begin);
      size++;
      unanswered.addAndGet(requests);
      unansweredInAll.addAndGet(requests);
    }

    /// Begins all messages in one [BatchingScope], so that requests for one shard stay together.
    private void begin() {
      BatchingScope.of(() -> messages.forEach(message -> message.accept(this)));
      messages.clear();
    }
  }

  private final Timer timer;

  /// The number of unanswered requests in this batcher's batches; [#beginAlone] adds none.
  private final AtomicInteger unanswered = new AtomicInteger();

  private volatile Duration delay = Duration.ZERO;
  private volatile int ledShards;
  private long meanWaitNanos;
  private Batch previous = new Batch(unanswered);
  private Batch held = new Batch(unanswered);
  private int expected;
  private Runnable cancelTimer = () -> {};

  public MessageBatcher(Timer timer) {
    this.timer = timer;
  }

  public Timer timer() {
    return timer;
  }

  /// Adds a queueing delay to the moving average that sets the batching delay. Not thread-safe.
  public void measured(Duration wait) {
    meanWaitNanos += (Math.min(wait.toNanos(), WAIT_NANOS_MAX) - meanWaitNanos) / SMOOTHING;
    long millis = Duration.ofNanos(DELAY_PER_WAIT * (meanWaitNanos - IDLE_WAIT_NANOS)).toMillis();
    delay = Duration.ofMillis(Math.clamp(millis, 0, DELAY_MAX.toMillis()));
  }

  public boolean isBusy() {
    return delay.isPositive();
  }

  public void setLedShards(int shards) {
    ledShards = shards;
  }

  /// Whether to hold the responses to a message of writes until all are ready. That saves processor
  /// time if several shards commit them. With one shard it only makes clients miss the next entry.
  public boolean holdsResponses() {
    return isBusy() && ledShards > 1;
  }

  /// Runs `begin` for a client's message: at once, or on a busy node later in a batch with others.
  ///
  /// @param writes whether all its `requests` are writes, for which a batch waits twice as long
  /// @param left the time until its deadline
  /// @param begin must neither block nor throw
  public void submit(int requests, boolean writes, Duration left, Consumer<Batch> begin) {
    // A log entry takes longer and costs more than a read confirmation.
    Duration longest = writes ? delay.multipliedBy(2) : delay;
    if (longest.isZero() || left.compareTo(URGENT_WITHIN) < 0) {
      beginAlone(requests, begin);
      return;
    }
    Batch batch;
    synchronized (this) {
      batch = held.size == 0 && !startsBatch(requests) ? new Batch(unanswered) : held;
      batch.add(requests, begin);
      if (batch == held) {
        // Older batches do not count: their rest waits for something else, such as a lock.
        int underWay = Math.min(previous.size, previous.unanswered.get());
        expected = Math.max(expected, batch.size + underWay);
        if (batch.size < SHARE_AWAITED * expected
            && batch.unanswered.get() < BATCH_REQUESTS_ENOUGH) {
          if (batch.size == 1) {
            cancelTimer = timer.schedule(longest, () -> release(batch));
          }
          return;
        }
        closeHeld();
      }
    }
    batch.begin();
  }

  private boolean startsBatch(int requests) {
    return requests == 1
        ? Math.max(unanswered.get(), previous.size) >= SINGLE_REQUESTS_MIN
        : requests < MESSAGE_REQUESTS_ENOUGH;
  }

  public static void beginAlone(int requests, Consumer<Batch> begin) {
    var batch = new Batch(new AtomicInteger());
    batch.add(requests, begin);
    batch.begin();
  }

  private void release(Batch batch) {
    synchronized (this) {
      if (batch != held) {
        return;
      }
      closeHeld();
    }
    batch.begin();
  }

  private void closeHeld() {
    cancelTimer.run();
    expected = held.size;
    previous = held;
    held = new Batch(unanswered);
  }
}
