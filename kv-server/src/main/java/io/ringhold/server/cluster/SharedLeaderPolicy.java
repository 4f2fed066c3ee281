package io.ringhold.server.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Decides whether [ColocatedShards] have one preferred leader, or several.
///
/// With one leader, a client sends the requests for all of these shards in one call, their reads
/// share a confirmation, and transactions among them stay on one node. So they get one leader when
/// they are under load, and several again when that node lacks processor time or waits for its disk
/// (ADR 52). Only one thread at a time may use this class.
public final class SharedLeaderPolicy {
  /// The fewest requests in a second for which shards get one leader. Busy nodes with fewer
  /// requests have other work, such as compactions, which one leader would not lessen.
  private static final int REQUESTS_PER_SECOND = 250;

  /// The mean processor utilization of their nodes from which shards get one leader. Below that
  /// there is little to save, and a node that fails interrupts fewer shards if leaders are spread.
  private static final double UTILIZATION_WORTH_SAVING = 0.1;

  /// The most processors that count for one node. On a large machine, single threads limit a leader
  /// long before all processors are in use, and so much load fills its batches anyway.
  private static final int PROCESSORS_MAX = 4;

  /// The mean processor utilization of their nodes below which shards may get one leader. Under
  /// writes a follower has about half the work of a leader, so that leader stays below
  /// [LoadMinute#BUSY]. Under reads it may not, and the backoff then keeps further tries rare.
  private static final double UTILIZATION_FOR_ONE_LEADER = 0.4;

  /// Shards get one leader only if fewer reads than this wait for each node's disk, on average. One
  /// leader would have only its own cache and disk for the reads of all.
  private static final double DISK_READS_FOR_ONE_LEADER = 0.1;

  /// The leaders are spread if this many reads wait for the main leader's disk, on average.
  private static final double DISK_READS_FOR_SPREADING = 1;

  /// How long leaders stay spread the first time. Each further time doubles that, up to a day.
  private static final int BACKOFF_MINUTES_MIN = 30;

  private static final int BACKOFF_MINUTES_MAX = 24 * 60;

  /// @param reason a sentence for the log
  public record Change(ClusterState next, String reason) {}

  private record Backoff(int lengthMinutes, long endMinute) {}

  private final Map<Set<String>, Backoff> backoffsByStores = new HashMap<>();
  private long currentMinute;
  private boolean haveLeadersJustMoved;

  /// Returns a change of the leaders of at most one group of shards, and a minute later one that
  /// only raises the epoch. Call it once for each minute.
  public Optional<Change> decide(ClusterState state, LoadMinute minute) {
    currentMinute++;
    backoffsByStores
        .values()
        .removeIf(old -> currentMinute > old.endMinute() + BACKOFF_MINUTES_MAX);
    Optional<Change> change = changeOfLeaders(state, minute);
    boolean tellsClients = haveLeadersJustMoved && change.isEmpty();
    haveLeadersJustMoved = change.isPresent();
    // A Java client of release 0.2.0 that only reads looks for new leaders only in a new epoch.
    return tellsClients
        ? Optional.of(new Change(state.asOneChangeOf(state), "clients are told of the new leaders"))
        : change;
  }

  private Optional<Change> changeOfLeaders(ClusterState state, LoadMinute minute) {
    List<ColocatedShards> groups = ColocatedShards.of(state);
    return groups.stream()
        .filter(group -> !group.areSpread() && isOverloaded(group.mainLeader(), minute))
        .findFirst()
        .map(this::spread)
        .or(() ->
            groups.stream()
                .filter(group -> mayGetOneLeader(group) && wouldGainFromOneLeader(group, minute))
                .findFirst()
                .map(SharedLeaderPolicy::giveOneLeader));
  }

  private static boolean isOverloaded(String store, LoadMinute minute) {
    return minute
        .usage(store)
        .filter(usage ->
            utilization(usage) >= LoadMinute.BUSY
                || usage.meanWaitingReads() >= DISK_READS_FOR_SPREADING)
        .isPresent();
  }

  private static double utilization(LoadMinute.Usage usage) {
    return usage.busyShare() * Math.max(1, (double) usage.processors() / PROCESSORS_MAX);
  }

  private boolean mayGetOneLeader(ColocatedShards group) {
    ClusterState state = group.state();
    boolean isBackingOff =
        backoffsByStores.get(Set.copyOf(group.stores())) instanceof Backoff backoff
            && currentMinute < backoff.endMinute();
    return !group.haveOneLeader()
        && !isBackingOff
        && !state.moves().paused()
        && state.moves().open().isEmpty()
        && state.split() == null
        && group.stores().stream().allMatch(store -> state.has(store, Member.State.ACTIVE));
  }

  private static boolean wouldGainFromOneLeader(ColocatedShards group, LoadMinute minute) {
    // A node of an older build reports no processors, and would not report that its disk is busy.
    List<LoadMinute.Usage> usages =
        group.stores().stream()
            .flatMap(store -> minute.usage(store).stream())
            .filter(usage -> usage.processors() > 0)
            .toList();
    double utilization =
        usages.stream().mapToDouble(SharedLeaderPolicy::utilization).average().orElse(0);
    return usages.size() == group.stores().size()
        && usages.stream().allMatch(usage -> usage.meanWaitingReads() < DISK_READS_FOR_ONE_LEADER)
        && utilization >= UTILIZATION_WORTH_SAVING
        && utilization < UTILIZATION_FOR_ONE_LEADER
        && group.shards().stream().mapToDouble(minute::requestsPerSecond).sum()
            >= REQUESTS_PER_SECOND;
  }

  private Change spread(ColocatedShards group) {
    Set<String> stores = Set.copyOf(group.stores());
    int length =
        backoffsByStores.get(stores) instanceof Backoff last
            ? Math.min(2 * last.lengthMinutes(), BACKOFF_MINUTES_MAX)
            : BACKOFF_MINUTES_MIN;
    backoffsByStores.put(stores, new Backoff(length, currentMinute + length));
    return new Change(
        group.withSpreadLeaders(),
        "node=%s lacks processor time or waits for its disk, so the leaders of the shards %s are spread"
            .formatted(
                group.state().nameOf(group.mainLeader()), AdminCommands.names(group.shards())));
  }

  private static Change giveOneLeader(ColocatedShards group) {
    return new Change(
        group.withOneLeader(),
        "node=%s will lead all of the shards %s, because one leader serves their requests with less work"
            .formatted(
                group.state().nameOf(group.mainLeader()), AdminCommands.names(group.shards())));
  }
}
