package io.ringhold.server.cluster;

import io.ringhold.ring.Node;
import io.ringhold.ring.PlacementPlanner;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.node.BuildInfo;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Documents for tests: node `a` has the disk `disk-a`, and so on.
public final class States {
  private States() {}

  /// @param placement names of nodes
  public static ClusterState of(int replication, List<String> nodes, List<List<String>> placement) {
    return new ClusterState(
        "shop",
        "id",
        List.of(),
        1,
        1,
        replication,
        nodes.stream().map(name -> member(name, "")).toList(),
        placement.stream().map(shard -> shard.stream().map(States::disk).toList()).toList(),
        Sharding.equal(Math.max(1, placement.size())),
        nodes.stream().limit(3).map(States::disk).toList(),
        List.of(new Keyspace(Keyspace.DEFAULT, 1, 4096, 1 << 20, false)),
        AccessPolicy.NONE,
        MoveQueue.NONE,
        null,
        2);
  }

  /// Nodes `n0`, `n1` and so on of the newest build, with three replicas of each shard spread
  /// evenly.
  public static ClusterState even(int nodes, int shards) {
    List<String> names = IntStream.range(0, nodes).mapToObj(at -> "n" + at).toList();
    List<Node> all = names.stream().map(name -> new Node(name, "")).toList();
    return of(3, names, PlacementPlanner.plan(all, shards, 3).replicas())
        .withFeatureLevel(BuildInfo.current().featureLevel());
  }

  /// With a quota on the default keyspace.
  public static ClusterState withQuota(ClusterState state, KeyspaceSize quota) {
    return state.withKeyspacesInPlace(
        List.of(new Keyspace(Keyspace.DEFAULT, 1, 4096, 1 << 20, false, quota, false, null)));
  }

  /// With one open move of shard 0. `from` is null for a move that only adds a replica.
  public static ClusterState withMove(ClusterState state, @Nullable String from, String to) {
    return state.withPlanned(
        List.of(
            Move.planned(state.nextId(), 0, from == null ? null : disk(from), disk(to), "", 0)));
  }

  public static String disk(String node) {
    return "disk-" + node;
  }

  /// With another member in the place of the one that has its disk.
  public static ClusterState with(ClusterState state, Member member) {
    return state.with(member);
  }

  /// With a second keyspace, `shop`, and these users.
  public static ClusterState with(ClusterState state, AccessPolicy access) {
    List<Keyspace> keyspaces =
        List.of(state.keyspaces().getFirst(), new Keyspace("shop", 2, 4096, 1 << 20, false));
    return state.withKeyspaces(keyspaces, 3).withAccess(access).withFeatureLevel(9);
  }

  public static Member member(String name, String zone) {
    return new Member(
        name,
        disk(name),
        "h-" + name + ":7400",
        "h-" + name + ":7500",
        zone,
        "1.0",
        1,
        Member.State.ACTIVE);
  }
}
