package io.ringhold.server.raft.ratis;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.stream.DoubleStream;

/// The Raft metrics of this node, over all shards. They live in Micrometer's global registry,
/// because Ratis asks for its timers before another registry could be passed to it.
public final class RaftMeters {
  static final Timer LOG_SYNC =
      latency(Timer.builder("ringhold.raft.log.sync").description("One fsync of a Raft log."));

  public static final DistributionSummary ENTRY_COMMANDS =
      DistributionSummary.builder("ringhold.raft.entry.commands")
          .description("Commands that went into one log entry.")
          .serviceLevelObjectives(1, 2, 4, 8, 16, 32, 64, 128, 256)
          .register(Metrics.globalRegistry);

  private RaftMeters() {}

  /// Returns the timer for appends to a follower, which covers the round trip and its fsync.
  static Timer append(String follower) {
    return latency(
        Timer.builder("ringhold.raft.append")
            .description("One append of log entries to a follower, its fsync included.")
            .tag("follower", follower));
  }

  private static Timer latency(Timer.Builder timer) {
    return timer
        .serviceLevelObjectives(
            DoubleStream.of(0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 1_000)
                .mapToObj(ms -> Duration.ofNanos(Math.round(ms * 1e6)))
                .toArray(Duration[]::new))
        .register(Metrics.globalRegistry);
  }
}
