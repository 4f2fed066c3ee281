package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterState;
import io.ringhold.client.KvException;
import io.ringhold.client.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Polls the cluster during a run, and records its members and each shard's voters over time.
public final class PlacementRecorder implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  /// A cluster state that consecutive polls have returned unchanged.
  ///
  /// @param firstNanos when a poll first returned it
  /// @param lastNanos when the last poll that returned it was sent
  public record StateSample(ClusterState state, long firstNanos, long lastNanos) {}

  /// The voters that each shard may have had in an interval. When a placement changes, both count
  /// from the last sample of the old one to the first sample of the new one.
  ///
  /// @param voters the possible voter sets of each shard. A moving shard has several, because the
  ///   moment of the change cannot be seen from outside
  public record Placement(Map<Integer, Set<Set<String>>> voters, long beginNanos, long endNanos) {}

  private final RetryingAdmin admin;
  private final List<StateSample> samples = new ArrayList<>();
  private final Thread watcher = Thread.ofVirtual().name("placements").unstarted(this::watch);

  private PlacementRecorder(RetryingAdmin admin) {
    this.admin = admin;
  }

  static PlacementRecorder watching(RetryingAdmin admin) {
    var placements = new PlacementRecorder(admin);
    placements.watcher.start();
    return placements;
  }

  private void watch() {
    try {
      while (true) {
        long asked = System.nanoTime();
        try {
          note(admin.state(), asked);
        } catch (KvException _) {
          // Nobody answers; the next sample tells what has changed meanwhile.
        }
        Thread.sleep(PERIOD);
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private synchronized void note(ClusterState state, long asked) {
    if (!samples.isEmpty() && samples.getLast().state.epoch() == state.epoch()) {
      StateSample same = samples.removeLast();
      samples.add(new StateSample(same.state, same.firstNanos, asked));
    } else {
      samples.add(new StateSample(state, System.nanoTime(), asked));
    }
  }

  synchronized List<StateSample> samples() {
    return List.copyOf(samples);
  }

  private static Map<Integer, Set<Set<String>>> voters(ClusterState state) {
    Map<Integer, Set<Set<String>>> voters = new HashMap<>();
    for (ClusterState.Placed shard : state.shards()) {
      Set<Set<String>> possible = new HashSet<>(Set.of(Set.copyOf(shard.nodes())));
      for (Move move : state.unfinishedMoves()) {
        if (move.shard() == shard.shard()) {
          var after = new HashSet<>(shard.nodes());
          if (move.from() != null) {
            after.remove(move.from());
          }
          if (move.to() != null) {
            after.add(move.to());
          }
          possible.add(after);
          if (move.phase() == Move.Phase.SWAPPING) {
            // The new replica gets its vote before the old one loses it.
            var both = new HashSet<>(after);
            both.addAll(shard.nodes());
            possible.add(both);
          }
        }
      }
      voters.put(shard.shard(), possible);
    }
    return voters;
  }

  /// Derives each shard's possible Raft voter sets over time from the polled cluster states.
  public static List<Placement> of(List<StateSample> samples) {
    List<Placement> placements = new ArrayList<>();
    for (int i = 0; i < samples.size(); i++) {
      placements.add(
          new Placement(
              voters(samples.get(i).state),
              i == 0 ? Long.MIN_VALUE : samples.get(i - 1).lastNanos,
              i == samples.size() - 1 ? Long.MAX_VALUE : samples.get(i + 1).firstNanos));
    }
    return placements;
  }

  @Override
  public void close() {
    watcher.interrupt();
  }
}
