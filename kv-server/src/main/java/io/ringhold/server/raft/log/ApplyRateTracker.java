package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Computes the rate of writes that a follower asks its leader not to exceed. Only one thread at a
/// time may use it.
public final class ApplyRateTracker {
  public static final long NO_LIMIT = 0;

  /// A lagging follower that would need writes slower than this asks for no limit at all. Its shard
  /// goes on without it, as it does when a node is down.
  static final long BYTES_PER_SECOND_MIN = 1 << 20;

  /// A lagging follower limits the shard's writes to this share of its apply rate, to catch up.
  static final double WRITERS_SHARE = 0.6;

  /// The shortest window for measuring the apply rate, because a compaction can stall for seconds.
  static final Duration MEASURED_MIN = Duration.ofSeconds(4);

  static final Duration MEASURED_MAX = Duration.ofSeconds(20);

  private record Sample(long appliedBytes, long atNanos) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  /// @param appliedBytes the size of all entries that the follower has applied since it was opened
  /// @param hasBacklog whether its own log has committed entries that it has not applied
  public void sample(long appliedBytes, boolean hasBacklog, long nowNanos) {
    // Time spent waiting for a leader or for a copy says nothing about the follower's speed.
    if (!hasBacklog
        && samples.peekLast() instanceof Sample last
        && last.appliedBytes() == appliedBytes) {
      samples.clear();
    }
    samples.add(new Sample(appliedBytes, nowNanos));
    while (nowNanos - samples.getFirst().atNanos() > MEASURED_MAX.toNanos()) {
      samples.removeFirst();
    }
  }

  /// Returns the write rate that a lagging follower asks for, in bytes a second, or [#NO_LIMIT].
  public long whileBehind() {
    long limit = writersShare();
    return limit < BYTES_PER_SECOND_MIN ? NO_LIMIT : limit;
  }

  /// Returns the write rate, in bytes a second or [#NO_LIMIT], that a follower asks for while it
  /// keeps up. It falls gradually as level 0's `pressure` (0 to 1) rises: a little lag is harmless.
  public long whileCurrent(double pressure) {
    double rate = WriteBackpressure.followerBytesPerSecond(pressure);
    return Double.isInfinite(rate) ? NO_LIMIT : Math.max(Math.round(rate), writersShare());
  }

  private long writersShare() {
    long nanos = samples.isEmpty() ? 0 : samples.getLast().atNanos() - samples.getFirst().atNanos();
    if (nanos < MEASURED_MIN.toNanos()) {
      return 0;
    }
    long bytes = samples.getLast().appliedBytes() - samples.getFirst().appliedBytes();
    return (long) (WRITERS_SHARE * bytes * 1e9 / nanos);
  }
}
