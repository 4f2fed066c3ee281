package io.ringhold.server.raft.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// The registry of a leader's log appenders: one [Appender] for each follower.
public final class Appenders {
  /// Gives access to a group's appenders. The state machine implements it, because that is the only
  /// object of ours that Ratis keeps with a group.
  public interface Owner {
    Appenders appenders();
  }

  /// Catch-up rate limits expire after this time unless renewed, as commits may need the follower.
  private static final Duration LIMITS_LAST = Duration.ofSeconds(5);

  private final Map<RaftPeerId, Appender> byFollower = new ConcurrentHashMap<>();
  private final AtomicLong termOfFailure = new AtomicLong(-1);

  private volatile Map<String, Long> bytesPerSecond = Map.of();
  private volatile long limitedAtNanos;

  /// Sets the bytes a second at which each follower gets the log while it catches up, by peer id. A
  /// follower with a rate of 0 gets only heartbeats, even if it lacks just one entry.
  public void limit(Map<String, Long> rates) {
    boolean wasPaused = bytesPerSecond.containsValue(0L);
    limitedAtNanos = System.nanoTime();
    bytesPerSecond = rates;
    if (wasPaused) {
      byFollower.values().forEach(Appender::notifyLogAppender);
    }
  }

  long bytesPerSecond(RaftPeerId follower) {
    return bytesPerSecond.get(follower.toString()) instanceof Long rate
            && System.nanoTime() - limitedAtNanos < LIMITS_LAST.toNanos()
        ? rate
        : Long.MAX_VALUE;
  }

  /// Sends the entries held back for batching, as a commit or a handover may need any follower.
  public void hurry() {
    byFollower.values().forEach(Appender::hurry);
  }

  static Appenders of(RaftServer.Division replica) {
    return ((Owner) replica.getStateMachine()).appenders();
  }

  void add(Appender appender) {
    byFollower.put(appender.getFollowerId(), appender);
  }

  void remove(Appender appender) {
    byFollower.remove(appender.getFollowerId(), appender);
  }

  /// Stops the appenders of removed voters. Call it when a new leader's first entry is committed.
  /// That entry ends a pending removal, but Ratis 3.3.0 keeps the voter's appender. Adding the same
  /// disk again would fail, and so would every later change of the voters in that term.
  public void stopForRemovedVoters() {
    byFollower.values().forEach(Appender::stopIfRemoved);
  }

  Stream<Appender> all() {
    return byFollower.values().stream();
  }

  /// Sends a heartbeat at once to each follower that lacks this commit index; see [Appender#tell].
  public void tell(long committed) {
    byFollower.values().forEach(appender -> appender.tell(committed));
  }

  void failedIn(long term) {
    termOfFailure.accumulateAndGet(term, Math::max);
  }

  /// Returns the last term in which one of this leader's appenders died of an exception, or -1.
  public long termOfFailure() {
    return termOfFailure.get();
  }
}
