package io.ringhold.server.raft.replica;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Measures the lag of a replica in time, as Kafka does for its in-sync replicas: how long ago the
/// shard had committed no more than the replica has applied by now. The time also grows while the
/// replica hears no leader, because it cannot know then what it misses.
public final class LagTimer {
  private static final long SAMPLE_EVERY_NANOS = Duration.ofMillis(250).toNanos();

  /// The most (commit index, time) samples kept, about 16 s' worth. A longer lag is overestimated.
  private static final int SAMPLES_MAX = 64;

  private record Sample(long committedIndex, long atNanos) {}

  private final LongSupplier appliedIndex;
  private final LongSupplier nanos;
  private final Deque<Sample> unapplied = new ArrayDeque<>();
  private @Nullable Sample newest;
  private @Nullable Sample reached;

  public LagTimer(LongSupplier appliedIndex, LongSupplier nanos) {
    this.appliedIndex = appliedIndex;
    this.nanos = nanos;
  }

  /// Notes the commit index that the shard's leader has now.
  public synchronized void committed(long index) {
    var sample = new Sample(index, nanos.getAsLong());
    newest = sample;
    advance();
    if (unapplied.isEmpty()
        || (unapplied.size() < SAMPLES_MAX
            && sample.atNanos() - unapplied.getLast().atNanos() >= SAMPLE_EVERY_NANOS)) {
      unapplied.add(sample);
    }
  }

  /// Forgets that the replica has ever caught up, because the leader's log no longer reaches it.
  public synchronized void reset() {
    unapplied.clear();
    newest = null;
    reached = null;
  }

  /// Returns the last commit index that was noted, or -1.
  public synchronized long committedIndex() {
    return newest == null ? -1 : newest.committedIndex();
  }

  /// Returns the age of the newest noted commit index that is applied, or null if there is none.
  public synchronized @Nullable Duration lag() {
    advance();
    return reached == null ? null : Duration.ofNanos(nanos.getAsLong() - reached.atNanos());
  }

  private void advance() {
    long applied = appliedIndex.getAsLong();
    while (!unapplied.isEmpty() && unapplied.getFirst().committedIndex() <= applied) {
      reached = unapplied.removeFirst();
    }
    if (newest != null && newest.committedIndex() <= applied) {
      unapplied.clear();
      reached = newest;
    }
  }
}
