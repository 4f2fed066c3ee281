package io.ringhold.server.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The load reports of the nodes at the beginning and at the end of about one minute, by store id.
///
/// @param before empty if nothing is known of the minute
public record LoadMinute(
    long elapsedNanos, Map<String, NodeLoad> before, Map<String, NodeLoad> after) {
  /// The share of its processor time from which a node counts as busy.
  static final double BUSY = 0.7;

  /// Cuts a series of load reports into minutes. Only one thread at a time may use it.
  public static final class Sampler {
    private final long minuteNanos;
    private Map<String, NodeLoad> last = Map.of();
    private long lastAtNanos;

    public Sampler(Duration minute) {
      this.minuteNanos = minute.toNanos();
    }

    /// Returns the minute that ends with these reports, or empty if it is not over yet.
    public Optional<LoadMinute> add(Map<String, NodeLoad> loads, long nowNanos) {
      long elapsed = nowNanos - lastAtNanos;
      if (!last.isEmpty() && elapsed < minuteNanos) {
        return Optional.empty();
      }
      // Nothing is known of a longer gap, in which another node may have led the meta group.
      var minute = new LoadMinute(elapsed, elapsed > 2 * minuteNanos ? Map.of() : last, loads);
      last = loads;
      lastAtNanos = nowNanos;
      return Optional.of(minute);
    }
  }

  /// What one node has used during the minute.
  ///
  /// @param busyShare the fraction of the time of all its processors
  /// @param processors see [NodeLoad#processors]
  /// @param meanWaitingReads the mean number of reads that were waiting for its disk
  record Usage(double busyShare, int processors, double meanWaitingReads) {}

  /// Returns empty if one of the node's reports is missing, or if its process has restarted.
  Optional<Usage> usage(String store) {
    return before.get(store) instanceof NodeLoad first
            && after.get(store) instanceof NodeLoad last
            && last.busyNanos() >= first.busyNanos()
        ? Optional.of(
            new Usage(
                (double) (last.busyNanos() - first.busyNanos()) / elapsedNanos,
                last.processors(),
                (double) (last.diskWaitNanos() - first.diskWaitNanos()) / elapsedNanos))
        : Optional.empty();
  }

  /// Returns the reads and writes of a shard in a second, or 0 if a report of a leader is missing.
  double requestsPerSecond(int shard) {
    return ofLeader(before, shard)
        .flatMap(first ->
            ofLeader(after, shard)
                .map(last ->
                    last.readsPerSecond() + (last.writes() - first.writes()) * 1e9 / elapsedNanos))
        .orElse(0.0);
  }

  private static Optional<NodeLoad.Shard> ofLeader(Map<String, NodeLoad> loads, int shard) {
    return loads.values().stream()
        .flatMap(load -> Optional.ofNullable(load.led().get(shard)).stream())
        .findFirst();
  }
}
