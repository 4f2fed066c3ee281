package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.LeaderPlacement.leaders;

import com.google.common.collect.Sets;
import io.ringhold.ring.Arc;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Decides whether a shard is split because its leader lacks processor time. One of its followers
/// then leads one half, so no data has to move.
///
/// A split cannot be undone and makes log entries smaller. So it must give work to a node that led
/// nothing, which also limits the number of these splits to the number of nodes.
public final class BusyLeaderSplitPolicy {
  /// The fewest writes per log entry at which a shard is split for its write load. With fewer, the
  /// overhead of each entry costs the most, and two shards would write twice as many entries.
  private static final int WRITES_PER_ENTRY = 48;

  /// The fewest reads, or writes, per second for a split. Fewer do not keep even a small node busy.
  private static final int REQUESTS_PER_SECOND = 2_000;

  private record Leadership(String store, int shard, Arc arc) {}

  private Map<String, NodeLoad> last = Map.of();
  private Map<Leadership, Integer> busyMinutes = Map.of();
  private Set<String> spareNodes = Set.of();

  /// Counts for how many minutes in a row each shard has kept its leader's CPU busy.
  public void observe(ClusterState state, LoadMinute minute) {
    Map<Leadership, Integer> busy = new HashMap<>();
    Set<String> spare = new HashSet<>();
    minute
        .after()
        .forEach((store, now) -> {
          NodeLoad before = minute.before().get(store);
          LoadMinute.Usage usage = minute.usage(store).orElse(null);
          if (before == null || usage == null) {
            return;
          }
          boolean isBusy = usage.busyShare() >= LoadMinute.BUSY;
          if (!isBusy && now.led().isEmpty()) {
            spare.add(store);
          }
          now.led()
              .forEach((shard, load) -> {
                if (isBusy
                    && shard < state.shards()
                    && isLoaded(before.led().get(shard), load, minute.elapsedNanos())) {
                  var leadership = new Leadership(store, shard, state.sharding().arcOf(shard));
                  busy.put(leadership, busyMinutes.getOrDefault(leadership, 0) + 1);
                }
              });
        });
    busyMinutes = busy;
    spareNodes = spare;
    last = minute.after();
  }

  /// Whether the shard had enough requests to explain a busy CPU, which may also be compacting.
  private static boolean isLoaded(
      NodeLoad.@Nullable Shard before, NodeLoad.Shard now, long elapsedNanos) {
    if (before == null) {
      return false;
    }
    long writes = now.writes() - before.writes();
    return now.readsPerSecond() >= REQUESTS_PER_SECOND
        || (writes >= REQUESTS_PER_SECOND * TimeUnit.NANOSECONDS.toSeconds(elapsedNanos)
            && writes >= WRITES_PER_ENTRY * (now.entries() - before.entries()));
  }

  /// Returns a document that splits a shard whose leader was CPU-bound for ten minutes, if any.
  ///
  /// @param isFit whether a shard's replicas are all current, and their disks have room to split it
  public Optional<ClusterState> split(ClusterState state, IntPredicate isFit) {
    if (state.active().size() <= state.replication()
        || state.moves().paused()
        || !state.moves().open().isEmpty()) {
      return Optional.empty();
    }
    return busyMinutes.entrySet().stream()
        .filter(busy -> busy.getValue() >= RequestRates.MINUTES)
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparingInt(Leadership::shard))
        .flatMap(busy -> splitting(state, busy).filter(_ -> isFit.test(busy.shard())).stream())
        .findFirst();
  }

  private Optional<ClusterState> splitting(ClusterState state, Leadership busy) {
    int shard = busy.shard();
    // There is no border if most requests go to one key or tag.
    OptionalLong border =
        Optional.ofNullable(last.get(busy.store()))
            .map(load -> load.led().get(shard))
            .map(NodeLoad.Shard::border)
            .orElse(OptionalLong.empty());
    return border.isPresent()
            && busy.arc().equals(state.sharding().arcOf(shard))
            && AdminCommands.on(state, 0).splitAt(shard, border.getAsLong())
                instanceof ClusterDecision.Accepted(var next)
            && addsASpareLeader(state, Objects.requireNonNull(next.split()).done(next, 0))
        ? Optional.of(next)
        : Optional.empty();
  }

  private boolean addsASpareLeader(ClusterState before, ClusterState after) {
    return leaders(after).size() > leaders(before).size()
        && Sets.difference(leaders(after), leaders(before)).stream()
            .allMatch(
                store -> spareNodes.contains(store) && before.has(store, Member.State.ACTIVE));
  }
}
