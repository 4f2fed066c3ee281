package io.ringhold.server.cluster;

import io.ringhold.available.Actor;
import io.ringhold.available.ReplicaSet;
import io.ringhold.server.cluster.RaftHealth.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Rates each shard of the AVAILABLE keyspaces by its open replicas, and advises how to repair it.
/// The rule is that of [RaftHealth]: a shard is whole if it has N replicas, and none is behind.
///
/// @param advice most urgent first
public record AvailableHealth(List<Shard> shards, List<String> advice) {
  /// A replica of a node that answers.
  public record Open(String storeId, String keyspace, int shard, boolean catchingUp) {}

  /// @param complete the store ids of the open replicas that are not still being filled
  /// @param behind the store ids of the complete replicas that are catching up
  /// @param catchingUp whether any replica has not compared itself with all others since it was
  ///   opened or cut off
  public record Shard(
      String keyspace,
      int shard,
      Level level,
      List<String> complete,
      List<String> behind,
      boolean catchingUp) {}

  public static AvailableHealth of(ClusterState state, List<Open> open) {
    List<Shard> all = new ArrayList<>();
    List<String> advice = new ArrayList<>();
    for (Keyspace keyspace : state.keyspaces()) {
      if (keyspace.available() instanceof AvailableLayout(_, var quorums, _, var sets)) {
        int n = state.askedFor(quorums.n());
        List<Shard> shards =
            IntStream.range(0, sets.size())
                .mapToObj(shard -> judge(keyspace.name(), shard, sets.get(shard), n, open))
                .toList();
        all.addAll(shards);
        List<Integer> gone = numbers(shards, Level.UNAVAILABLE);
        if (!gone.isEmpty()) {
          advice.addFirst(
              "shards %s of keyspace %s have no complete replica in service; %s"
                  .formatted(
                      gone, keyspace.name(), remedy(state, gone.stream().map(sets::get).toList())));
        }
        List<Integer> lacking =
            numbers(
                shards.stream().filter(shard -> shard.complete().size() < n).toList(),
                Level.AT_RISK);
        if (!lacking.isEmpty()) {
          advice.add(
              "shards %s of keyspace %s have fewer than %d complete replicas; they heal while all their nodes run: kv info"
                  .formatted(lacking, keyspace.name(), n));
        }
        String behind =
            shards.stream()
                .flatMap(shard -> shard.behind().stream())
                .map(state::nameOf)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        if (!behind.isEmpty()) {
          advice.add(
              "the replicas of keyspace %s on %s may lack writes until they have compared themselves with all others; stop no node until then"
                  .formatted(keyspace.name(), behind));
        }
      }
    }
    return new AvailableHealth(all, advice);
  }

  public Level level() {
    return shards.stream().map(Shard::level).max(Comparator.naturalOrder()).orElse(Level.WHOLE);
  }

  private static Shard judge(String keyspace, int shard, ReplicaSet set, int n, List<Open> all) {
    List<Open> open =
        all.stream()
            .filter(one -> one.keyspace().equals(keyspace) && one.shard() == shard)
            .toList();
    List<String> complete =
        set.from().stream()
            .map(Actor::store)
            .filter(store -> open.stream().anyMatch(one -> one.storeId().equals(store)))
            .toList();
    List<String> behind =
        open.stream()
            .filter(Open::catchingUp)
            .map(Open::storeId)
            .filter(complete::contains)
            .sorted()
            .toList();
    Level level = complete.size() < n || !behind.isEmpty() ? Level.AT_RISK : Level.WHOLE;
    return new Shard(
        keyspace,
        shard,
        complete.isEmpty() ? Level.UNAVAILABLE : level,
        complete,
        behind,
        open.stream().anyMatch(Open::catchingUp));
  }

  private static List<Integer> numbers(List<Shard> shards, Level level) {
    return shards.stream().filter(shard -> shard.level() == level).map(Shard::shard).toList();
  }

  private static String remedy(ClusterState state, List<ReplicaSet> sets) {
    String nodes =
        sets.stream()
            .flatMap(set -> set.from().stream())
            .map(actor -> state.nameOf(actor.store()))
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return nodes.isEmpty()
        ? "their last one was given up, so they lack what it held: restore a backup"
        : "bring back %s, or give up their data: kv node replace NODE --force".formatted(nodes);
  }
}
