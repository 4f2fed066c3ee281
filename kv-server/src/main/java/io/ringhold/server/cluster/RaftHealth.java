package io.ringhold.server.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The health of every Raft shard, with advice, computed from the nodes' reports of their replicas.
///
/// A shard is whole if it has as many voters as were asked for, and each of them could carry it
/// within seconds ([ReplicaLag#isCurrent]). Every tool that takes a node away relies on this rule.
public record RaftHealth(Level level, List<Shard> shards, List<String> advice) {
  /// The problem text of a replica that is still opening. It does not serve, but needs no repair.
  public static final String OPENING = "is opening its replica";

  /// The levels of health, from best to worst.
  public enum Level {
    WHOLE,
    /// The shard serves, but has fewer current replicas than it should have.
    AT_RISK,
    /// No node that would know the shard's state could be asked.
    UNKNOWN,
    /// The shard accepts no writes.
    UNAVAILABLE
  }

  /// @param leads whether the replica considers itself the leader
  /// @param voters the store ids of the voters, as the replica knows them
  /// @param committed the index of the last entry that the replica knows to be committed
  /// @param applied the index of the last entry that the replica has applied
  /// @param lag the replica's lag by its own measurement
  /// @param followers the lag of each follower as its leader sees it, by the name of the node
  public record Replica(
      String storeId,
      int shard,
      boolean leads,
      long term,
      List<String> voters,
      long committed,
      long applied,
      String problem,
      ReplicaLag lag,
      Map<String, ReplicaLag> followers) {}

  /// @param leader the leader's store id; empty if no leader is known
  /// @param replicas the health of each disk that should hold the shard or votes in it
  public record Shard(
      int shard, Level level, String leader, List<ReplicaHealth> replicas, String why) {}

  /// What is known of one replica, or of a disk that should hold one.
  ///
  /// @param lag entries that the leader has committed and the replica has not applied; -1 if
  ///   unknown
  /// @param behind describes the replica's lag, or the progress of its copy; empty if it is current
  /// @param copies whether it takes no entries, because it must copy the shard first
  public record ReplicaHealth(
      String storeId,
      boolean voter,
      boolean answers,
      long lag,
      String problem,
      String behind,
      boolean copies) {
    public boolean isBehind() {
      return !behind.isEmpty();
    }

    boolean serves() {
      return answers && problem.isEmpty() && !copies;
    }

    boolean servesOrOpens() {
      return serves() || copies || problem.equals(OPENING);
    }
  }

  /// @param reports the replicas of each disk that answered, by store id
  /// @param copies the shard copies that each disk is fetching, by store id
  public static RaftHealth of(
      ClusterState state,
      Map<String, List<Replica>> reports,
      Map<String, List<ReplicaCopy>> copies) {
    List<Shard> shards = new ArrayList<>();
    for (int shard = ClusterState.META; shard < state.shards(); shard++) {
      shards.add(judge(state, shard, reports, copiesOf(shard, copies)));
    }
    Level level = shards.stream().map(Shard::level).max(Comparator.naturalOrder()).orElseThrow();
    return new RaftHealth(level, shards, advice(state, shards));
  }

  private static Map<String, ReplicaCopy> copiesOf(int shard, Map<String, List<ReplicaCopy>> all) {
    Map<String, ReplicaCopy> copies = new TreeMap<>();
    all.forEach((store, ofDisk) ->
        ofDisk.stream()
            .filter(copy -> copy.shard() == shard)
            .forEach(copy -> copies.put(store, copy)));
    return copies;
  }

  private static Shard judge(
      ClusterState state,
      int shard,
      Map<String, List<Replica>> reports,
      Map<String, ReplicaCopy> copies) {
    Map<String, Replica> replicas = new TreeMap<>();
    reports.forEach((store, all) ->
        all.stream()
            .filter(replica -> replica.shard() == shard)
            .forEach(replica -> replicas.put(store, replica)));
    Optional<Replica> leader =
        replicas.values().stream()
            .filter(Replica::leads)
            .max(Comparator.comparingLong(Replica::term));
    List<String> placed = state.storesOf(shard);
    List<String> voters = leader.map(Replica::voters).orElse(placed);
    Set<String> all = new LinkedHashSet<>(placed);
    all.addAll(voters);
    List<ReplicaHealth> healths =
        all.stream()
            .map(store ->
                replicas.get(store) instanceof Replica replica
                    ? health(state, replica, voters.contains(store), leader, copies.get(store))
                    : absent(store, voters.contains(store), reports.containsKey(store)))
            .toList();
    if (leader.isPresent() && isMajority(healths, ReplicaHealth::serves)) {
      String why = shortcomings(state, shard, voters, healths, copies);
      Level level = why.isEmpty() ? Level.WHOLE : Level.AT_RISK;
      return new Shard(shard, level, leader.get().storeId(), healths, why);
    }
    if (healths.stream().noneMatch(ReplicaHealth::answers)) {
      return new Shard(shard, Level.UNKNOWN, "", healths, "none of its nodes answers");
    }
    return new Shard(shard, Level.UNAVAILABLE, "", healths, whyUnavailable(state, healths));
  }

  private static String whyUnavailable(ClusterState state, List<ReplicaHealth> healths) {
    if (isMajority(healths, ReplicaHealth::serves)) {
      return "no leader yet, though a majority is up: an election takes a few seconds";
    }
    if (isMajority(healths, ReplicaHealth::servesOrOpens)) {
      return healths.stream()
          .filter(ReplicaHealth::copies)
          .map(s -> "it waits while node %s %s".formatted(state.nameOf(s.storeId()), s.behind()))
          .findFirst()
          .orElse("it waits for replicas that are being opened");
    }
    return healths.stream()
        .filter(s -> s.voter() && !s.serves())
        .map(s ->
            "node %s %s"
                .formatted(
                    state.nameOf(s.storeId()),
                    s.answers() ? s.problem() + s.behind() : "does not answer"))
        .collect(Collectors.joining(", ", "its majority is gone: ", ""));
  }

  private static boolean isMajority(List<ReplicaHealth> healths, Predicate<ReplicaHealth> counts) {
    List<ReplicaHealth> voters = healths.stream().filter(ReplicaHealth::voter).toList();
    return 2 * voters.stream().filter(counts).count() > voters.size();
  }

  private static ReplicaHealth absent(String store, boolean voter, boolean answers) {
    return new ReplicaHealth(
        store, voter, answers, -1, answers ? "holds no replica" : "", "", false);
  }

  /// Rates one replica by the worse of the lag that it reports and the lag that its leader sees. A
  /// cut-off follower does not know what it misses, nor a leader what a follower has applied.
  private static ReplicaHealth health(
      ClusterState state,
      Replica replica,
      boolean voter,
      Optional<Replica> leader,
      @Nullable ReplicaCopy copy) {
    String store = replica.storeId();
    long entries = Math.max(0, leader.map(Replica::committed).orElse(0L) - replica.applied());
    ReplicaLag lag =
        replica
            .lag()
            .max(new ReplicaLag(entries, 0, Duration.ZERO))
            .max(
                leader
                    .map(one -> one.followers().get(state.nameOf(store)))
                    .orElse(ReplicaLag.NONE));
    if (lag.isCurrent() || !replica.problem().isEmpty()) {
      return new ReplicaHealth(store, voter, true, entries, replica.problem(), "", false);
    }
    String behind = copy == null ? lag.describe() : copy.describe();
    return new ReplicaHealth(store, voter, true, entries, "", behind, copy != null);
  }

  private static boolean isReplaced(ClusterState state, ReplicaHealth health) {
    return !health.answers() && state.has(health.storeId(), Member.State.REMOVED);
  }

  private static String shortcomings(
      ClusterState state,
      int shard,
      List<String> voters,
      List<ReplicaHealth> healths,
      Map<String, ReplicaCopy> copies) {
    Set<String> found = new LinkedHashSet<>();
    for (ReplicaHealth health : healths) {
      String node = state.nameOf(health.storeId());
      if (isReplaced(state, health)) {
        found.add("the disk of node %s was replaced".formatted(node));
      } else if (!health.answers()) {
        found.add("node %s does not answer".formatted(node));
      } else if (!health.problem().isEmpty()) {
        found.add("node %s: %s".formatted(node, health.problem()));
      } else if (!health.voter()) {
        found.add("node %s has no vote yet".formatted(node));
      } else if (health.isBehind()) {
        found.add("node %s %s".formatted(node, health.behind()));
      }
    }
    int asked = state.askedFor(state.replication());
    int wanted = shard == ClusterState.META ? Math.min(asked, RebalancePlanner.META_VOTERS) : asked;
    if (voters.size() < wanted) {
      found.add("%d of %d replicas".formatted(voters.size(), wanted));
    } else if (found.isEmpty() && RebuildPlanner.isUnderWay(state, shard)) {
      // The meta group may have more voters than the number above, and a rebuild takes one away.
      found.add("a damaged replica is being rebuilt");
    }
    // A copy for a move leaves a shard whole. For any other shard it tells how long the repair
    // takes.
    if (!found.isEmpty()) {
      copies.forEach(
          (store, copy) -> found.add("node %s %s".formatted(state.nameOf(store), copy.describe())));
    }
    return String.join(", ", found);
  }

  private static List<String> advice(ClusterState state, List<Shard> shards) {
    List<String> advice = new ArrayList<>();
    Set<String> needed = new TreeSet<>();
    Set<String> silent = new TreeSet<>();
    Set<String> damaged = new TreeSet<>();
    Set<String> behind = new TreeSet<>();
    Set<String> replaced = new TreeSet<>();
    for (Shard shard : shards) {
      for (ReplicaHealth health : shard.replicas()) {
        String node = state.nameOf(health.storeId());
        if (health.isBehind() && !shard.leader().isEmpty()) {
          behind.add(node);
        }
        if (isReplaced(state, health) && shard.level() == Level.AT_RISK) {
          replaced.add(node);
        } else if (!health.answers()) {
          silent.add(node);
          if (shard.level() == Level.UNAVAILABLE) {
            needed.add(node);
          }
        } else if (health.voter() && !health.servesOrOpens()) {
          damaged.add("%s on node %s".formatted(AdminCommands.name(shard.shard()), node));
        }
      }
    }
    if (!needed.isEmpty()) {
      advice.add(
          "bring back %s: shards without a majority heal by themselves then, and nothing acknowledged is lost"
              .formatted(String.join(", ", needed)));
    }
    silent.removeAll(needed);
    for (String node : silent) {
      advice.add(
          "start node %s, or, if its disk is lost: kv node replace %s".formatted(node, node));
    }
    if (!behind.isEmpty()) {
      advice.add(
          "stop no other node until %s has caught up; nothing is lost. If a copy is too slow: kv move limit"
              .formatted(String.join(", ", behind)));
    }
    if (!replaced.isEmpty()) {
      advice.add(
          "stop no node until the replicas of the replaced disk of %s are rebuilt: kv moves"
              .formatted(String.join(", ", replaced)));
    }
    if (!damaged.isEmpty()) {
      advice.add(
          "replicas closed after a failure: %s; restart the node, and if they stay closed move them: kv shard move SHARD --from NODE --to OTHER"
              .formatted(String.join(", ", damaged)));
    }
    state.members().stream()
        .filter(member -> member.state() == Member.State.WAITING)
        .forEach(member ->
            advice.add(
                "a new disk waits under the name %s: kv node replace %s"
                    .formatted(member.name(), member.name())));
    int wanted = state.replicasWanted();
    if (state.moves().open().isEmpty()
        && state.placement().stream().anyMatch(stores -> stores.size() != wanted)) {
      advice.add(
          "some shards have more or fewer replicas than %d, and no move is planned: kv rebalance"
              .formatted(wanted));
    }
    if (wanted < state.askedFor(state.replication())) {
      advice.add(
          "%d replicas were asked for, and only %d nodes can hold one: add nodes"
              .formatted(state.replication(), wanted));
    }
    if (state.moves().paused() && !state.moves().open().isEmpty()) {
      advice.add("moves are paused: kv rebalance --resume");
    }
    return advice;
  }
}
