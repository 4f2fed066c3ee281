package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The admin commands on nodes, shards and moves, such as drain, replace and split. Each is a pure
/// function that returns the next cluster document or a refusal.
public record AdminCommands(ClusterState state, long nowMs) {
  public static AdminCommands on(ClusterState state, long nowMs) {
    return new AdminCommands(state, nowMs);
  }

  /// The current observations of the nodes.
  ///
  /// @param answering the store ids of the disks that answer
  /// @param bytesHeld the size of the tables on each disk whose node serves
  /// @param bytesFree the free space above the reserve on each disk whose node serves
  /// @param leaderless the shards for which no node knows a leader
  public record Facts(
      List<String> answering,
      Map<String, Long> bytesHeld,
      Map<String, Long> bytesFree,
      List<Integer> leaderless) {
    boolean answers(String storeId) {
      return answering.contains(storeId);
    }

    boolean serves(String storeId) {
      return answers(storeId) && bytesFree.containsKey(storeId);
    }
  }

  public ClusterDecision drain(String node, Facts facts) {
    return ofMember(
        node,
        member -> {
          if (member.state() == Member.State.DRAINING) {
            return refused("ALREADY_DRAINING", "node %s is draining already", node);
          }
          List<Member> rest =
              state.active().stream()
                  .filter(other -> !other.storeId().equals(member.storeId()))
                  .toList();
          ClusterDecision.Refused unsafe = unsafeWithout(member, rest, facts);
          if (unsafe != null) {
            return unsafe;
          }
          ClusterState draining = state.with(member.in(Member.State.DRAINING));
          ClusterState sparing = cancelled(draining, move -> member.storeId().equals(move.to()));
          return new ClusterDecision.Accepted(planned(sparing, "drain " + node));
        });
  }

  private ClusterDecision.@Nullable Refused unsafeWithout(
      Member member, List<Member> rest, Facts facts) {
    int needed = state.replicasWanted();
    if (rest.size() < needed) {
      return new ClusterDecision.Refused(
          "TOO_FEW_NODES",
          "without node %s there are %d nodes for %d replicas of each shard; add a node first"
              .formatted(member.name(), rest.size(), needed));
    }
    List<String> wider =
        AvailablePlacement.where(state, keyspace -> keyspace.quorums().n() > rest.size());
    if (!wider.isEmpty()) {
      return new ClusterDecision.Refused(
          "TOO_FEW_NODES",
          "without node %s there are fewer nodes than the N of keyspaces %s; add a node, or lower N: kv keyspace quorums"
              .formatted(member.name(), wider));
    }
    long zones = zones(rest);
    if (zones < Math.min(state.replication(), zones(state.active()))) {
      return new ClusterDecision.Refused(
          "TOO_FEW_ZONES",
          "node %s is the last of zone %s: without it the %d replicas of a shard are spread over %d zones only; add a node in that zone first"
              .formatted(member.name(), member.zone(), state.replication(), zones));
    }
    long bytes = facts.bytesHeld().getOrDefault(member.storeId(), 0L);
    long free =
        rest.stream().mapToLong(other -> facts.bytesFree().getOrDefault(other.storeId(), 0L)).sum();
    if (bytes + bytes / 5 > free) {
      return new ClusterDecision.Refused(
          "TOO_LITTLE_DISK",
          "node %s holds %d bytes and the others have %d bytes free beyond their reserves, less than 1.2 times as much"
              .formatted(member.name(), bytes, free));
    }
    return null;
  }

  static long zones(List<Member> members) {
    return members.stream().map(Member::zone).distinct().count();
  }

  /// Ends a drain and cancels the moves off the node, as far as they can still be cancelled.
  /// Replicas that have moved are not brought back.
  public ClusterDecision undrain(String node) {
    return ofMember(
        node,
        member -> {
          if (member.state() != Member.State.DRAINING) {
            return refused("NOT_DRAINING", "node %s is not draining", node);
          }
          ClusterState active = state.with(member.in(Member.State.ACTIVE));
          return new ClusterDecision.Accepted(
              cancelled(active, move -> member.storeId().equals(move.from())));
        });
  }

  /// Begins a node's maintenance. It keeps its votes, but leads no shard and gets no requests.
  public ClusterDecision beginMaintenance(String node) {
    return ofMember(
        node,
        member ->
            switch (member.state()) {
              case MAINTENANCE ->
                  refused("ALREADY_IN_MAINTENANCE", "node %s is in maintenance already", node);
              case DRAINING, REMOVED, WAITING ->
                  refused(
                      "NODE_DRAINING",
                      "node %s is draining: what is done to it disturbs nobody when it is drained",
                      node);
              case ACTIVE -> {
                ClusterState next = state.with(member.in(Member.State.MAINTENANCE));
                List<Integer> left = unledShards(next);
                yield left.isEmpty()
                    ? new ClusterDecision.Accepted(next)
                    : refused(
                        "NO_OTHER_LEADER",
                        "without node %s nobody could lead shards %s: every other node that holds them is in maintenance or drains, or there is none",
                        node,
                        names(left));
              }
            });
  }

  private static List<Integer> unledShards(ClusterState state) {
    return IntStream.range(0, state.shards())
        .filter(shard ->
            state.storesOf(shard).stream()
                .noneMatch(store -> state.has(store, Member.State.ACTIVE)))
        .boxed()
        .toList();
  }

  public ClusterDecision endMaintenance(String node) {
    return ofMember(
        node,
        member ->
            member.state() == Member.State.MAINTENANCE
                ? new ClusterDecision.Accepted(state.with(member.in(Member.State.ACTIVE)))
                : refused("NOT_IN_MAINTENANCE", "node %s is not in maintenance", node));
  }

  /// Returns `from` with the selected moves cancelled, except those past the COPYING phase.
  ClusterState cancelled(ClusterState from, Predicate<Move> which) {
    MoveQueue moves = from.moves();
    for (Move move : moves.open()) {
      if (move.canBeCancelled() && which.test(move)) {
        moves = moves.with(move.ended(Move.Phase.CANCELLED, nowMs));
      }
    }
    return from.withMoves(moves).asOneChangeOf(state);
  }

  /// Marks a drained node as removed, or refuses if it may still hold a replica or a vote.
  ///
  /// @param holds the shards of which the node still reports a replica; null if it did not answer
  /// @param named the shards whose Raft group lists the disk as a voter, or cannot rule that out
  public ClusterDecision remove(String node, @Nullable List<Integer> holds, List<Integer> named) {
    return ofMember(
        node,
        member -> {
          if (member.state() != Member.State.DRAINING) {
            return refused(
                "NOT_DRAINED",
                "node %s is in service; drain it first: kv node drain %s",
                node,
                node);
          }
          List<Integer> planned = state.shardsOf(member.storeId());
          if (!planned.isEmpty()) {
            return refused(
                "NOT_DRAINED",
                "node %s still holds or votes in shards %s; wait until it is drained: kv moves",
                node,
                planned);
          }
          if (!named.isEmpty()) {
            return refused(
                "NOT_DRAINED",
                "node %s still holds or votes in shards %s, or they have no leader to prove that it does not: kv health",
                node,
                named);
          }
          List<Long> open =
              state.moves().open().stream()
                  .filter(move -> move.touches(member.storeId()))
                  .map(Move::id)
                  .toList();
          if (!open.isEmpty()) {
            return refused(
                "NOT_DRAINED", "moves %s from or to node %s are still open: kv moves", open, node);
          }
          List<String> available =
              AvailablePlacement.where(state, keyspace -> keyspace.isOn(member.storeId()));
          if (!available.isEmpty()) {
            return refused(
                "NOT_DRAINED",
                "node %s still holds replicas of keyspaces %s; they move while all their nodes run: kv info",
                node,
                available);
          }
          if (holds == null) {
            return refused(
                "NOT_PROVEN",
                "node %s does not answer, so nothing proves that it holds nothing; start it, or give its place to another: kv node replace %s --with NODE",
                node,
                node);
          }
          if (!holds.isEmpty()) {
            return refused(
                "NOT_DRAINED", "node %s has not deleted shards %s yet; wait a moment", node, holds);
          }
          return new ClusterDecision.Accepted(state.with(member.in(Member.State.REMOVED)));
        });
  }

  /// Marks the disk of a `node` that does not answer as removed, and plans to rebuild its replicas
  /// on the node `with`. If `with` is empty, the new disk that waits under the name `node` is used.
  public ClusterDecision replace(String node, String with, Facts facts) {
    ClusterDecision decision = replaceByForce(node, with, facts);
    if (decision instanceof ClusterDecision.Refused) {
      return decision;
    }
    String lost = state.node(node).orElseThrow().storeId();
    List<String> last =
        AvailablePlacement.where(state, keyspace -> keyspace.dependsOn(lost, facts::answers));
    return last.isEmpty()
        ? decision
        : refused(
            "LAST_REPLICA",
            "node %s holds shards of keyspaces %s for which no other node answers with a complete replica; nothing was changed. Bring a node back, or give up their data: kv node replace %s --force",
            node,
            last,
            node);
  }

  /// Like [#replace], but even if that loses the last complete replica of an AVAILABLE shard.
  public ClusterDecision replaceByForce(String node, String with, Facts facts) {
    return ofMember(
        node,
        lost -> {
          if (facts.answers(lost.storeId())) {
            return refused(
                "NODE_ALIVE",
                "node %s answers with the disk %s, which is not lost; use kv node drain %s",
                node,
                lost.storeId(),
                node);
          }
          Member next = successor(node, with);
          if (next == null) {
            return with.isEmpty()
                ? refused(
                    "NO_NEW_DISK",
                    "no new disk waits under the name %s; start the node on an empty disk, or name another: kv node replace %s --with NODE",
                    node,
                    node)
                : unknownNode(with);
          }
          List<Integer> held = state.shardsOf(lost.storeId());
          List<Integer> stuck = held.stream().filter(facts.leaderless()::contains).toList();
          if (!stuck.isEmpty()) {
            return refused(
                "QUORUM_LOST",
                "shards %s have no leader, so their replicas on node %s cannot be replaced; bring their other nodes back first: kv health",
                names(stuck),
                node);
          }
          ClusterState freed = freed(lost, next);
          if (RebalancePlanner.projectedShardsOf(freed, lost.storeId()).stream()
              .anyMatch(RebalancePlanner.projectedShardsOf(freed, next.storeId())::contains)) {
            return refused(
                "SAME_SHARDS",
                "node %s holds replicas of the same shards as node %s; replace it with a new node",
                next.name(),
                node);
          }
          return new ClusterDecision.Accepted(replaced(freed, lost, next));
        });
  }

  private @Nullable Member successor(String node, String with) {
    return with.isEmpty()
        ? state.members().stream()
            .filter(m -> m.state() == Member.State.WAITING && m.name().equals(node))
            .reduce((_, last) -> last)
            .orElse(null)
        : state.node(with).filter(m -> m.state() == Member.State.ACTIVE).orElse(null);
  }

  /// Removes the disk `lost`, and cancels its moves. A move to it in SWAPPING cannot be cancelled
  /// yet. It gets a new fence, so that the shard will refuse its earlier orders.
  private ClusterState freed(Member lost, Member next) {
    MoveQueue moves = state.moves();
    for (Move move : moves.open()) {
      if (move.phase() == Move.Phase.SWAPPING && lost.storeId().equals(move.to())) {
        moves = moves.with(move.fencedAfter(state));
      }
    }
    ClusterState without =
        state.with(lost.in(Member.State.REMOVED)).with(next.in(Member.State.ACTIVE));
    return cancelled(without.withMoves(moves), move -> move.touches(lost.storeId()));
  }

  /// Adds moves to the disk `next` to the document `freed`: one for each shard that `lost` holds or
  /// is certain to get, and one for each move to `lost` that `freed` has cancelled.
  private ClusterState replaced(ClusterState freed, Member lost, Member next) {
    List<Move> more = new ArrayList<>();
    String reason = "replace " + lost.name();
    for (int shard : RebalancePlanner.projectedShardsOf(freed, lost.storeId())) {
      long id = freed.nextId() + more.size();
      more.add(Move.planned(id, shard, lost.storeId(), next.storeId(), reason, nowMs));
    }
    for (Move move : state.moves().open()) {
      if (lost.storeId().equals(move.to())
          && move.canBeCancelled()
          && !RebalancePlanner.projectedShardsOf(freed, next.storeId()).contains(move.shard())) {
        long id = freed.nextId() + more.size();
        more.add(Move.planned(id, move.shard(), move.from(), next.storeId(), move.reason(), nowMs));
      }
    }
    return freed.withPlanned(more).asOneChangeOf(state);
  }

  /// Plans the moves that spread the replicas evenly. If the cluster has too few shards for its
  /// nodes, and no move or split is open, it begins a split instead.
  public ClusterDecision rebalance() {
    boolean splits =
        Split.missing(state) > 0 && state.split() == null && state.moves().open().isEmpty();
    return new ClusterDecision.Accepted(splits ? Split.next(state) : planned(state, "rebalance"));
  }

  private ClusterState planned(ClusterState from, String reason) {
    return RebalancePlanner.planned(from, reason, nowMs).asOneChangeOf(state);
  }

  /// @param shardBytes the size of one replica of each shard
  public ClusterDecision setReplication(int replicas, Facts facts, Map<Integer, Long> shardBytes) {
    return new ReplicationChange(state, replicas, facts, shardBytes).decide(nowMs);
  }

  public ClusterDecision pause() {
    return state.moves().paused()
        ? refused("ALREADY_PAUSED", "the moves are paused already")
        : new ClusterDecision.Accepted(state.withMoves(state.moves().withPaused(true)));
  }

  public ClusterDecision resume() {
    return state.moves().paused()
        ? new ClusterDecision.Accepted(state.withMoves(state.moves().withPaused(false)))
        : refused("NOT_PAUSED", "the moves are not paused");
  }

  public ClusterDecision cancel(long id) {
    MoveQueue moves = state.moves();
    for (Move move : moves.open()) {
      if (move.id() == id) {
        return move.canBeCancelled()
            ? new ClusterDecision.Accepted(cancelled(state, move::equals))
            : refused(
                "TOO_LATE",
                "move %d is changing the group of shard %s; it will be through in a moment",
                id,
                name(move.shard()));
      }
    }
    return moves.ended().stream().anyMatch(move -> move.id() == id)
        ? refused("MOVE_ENDED", "move %d has ended already", id)
        : refused("UNKNOWN_MOVE", "there is no move %d", id);
  }

  /// @param atOnce the number of concurrent moves; 0 leaves it unchanged
  /// @param bytesPerSecond the rate limit of each node's copies; null leaves it unchanged
  public ClusterDecision limit(int atOnce, @Nullable Long bytesPerSecond) {
    if (atOnce == MoveQueue.AUTOMATIC && !state.allows(Feature.AUTOMATIC_MOVE_LIMIT)) {
      return refused(
          "BUILD_TOO_OLD",
          "some nodes run a version that needs a fixed number of moves; upgrade them first");
    }
    if (atOnce < 0 || (atOnce > MoveLimits.MAX && atOnce != MoveQueue.AUTOMATIC)) {
      return refused("LIMIT_EXCEEDED", "moves at once: %d; 1 to 64 are possible", atOnce);
    }
    if (bytesPerSecond != null && bytesPerSecond < 0) {
      return refused("LIMIT_EXCEEDED", "bytes per second: %d; 0 means no limit", bytesPerSecond);
    }
    MoveQueue moves = state.moves();
    return new ClusterDecision.Accepted(
        state.withMoves(
            moves.limited(
                atOnce == 0 ? moves.atOnce() : atOnce,
                bytesPerSecond == null ? moves.bytesPerSecond() : bytesPerSecond)));
  }

  public ClusterDecision moveShard(int shard, String from, String to) {
    if (shard < ClusterState.META || shard >= state.shards()) {
      return unknownShard(shard);
    }
    if (state.moves().of(shard).findAny().isPresent()) {
      return refused("MOVE_RUNNING", "a move of shard %s is open already: kv moves", name(shard));
    }
    return ofMember(
        from,
        source ->
            ofMember(to, target -> new ManualMove(state, shard, source, target).decide(nowMs)));
  }

  public ClusterDecision split(int shard) {
    if (shard < 0 || shard >= state.shards()) {
      return unknownShard(shard);
    }
    if (!state.allows(Feature.SPLITS)) {
      return refused(
          "BUILD_TOO_OLD", "some nodes run a version that cannot split shards; upgrade them first");
    }
    if (state.split() != null) {
      return refused(
          "SPLIT_RUNNING",
          "shard %d is being split, and only one shard can be split at a time; try again in a moment",
          state.split().shard());
    }
    return state.moves().of(shard).findAny().isPresent()
        ? refused("MOVE_RUNNING", "a move of shard %d is open; wait for it: kv moves", shard)
        : new ClusterDecision.Accepted(Split.half(state, shard));
  }

  /// @param border the first hash of the new shard
  public ClusterDecision splitAt(int shard, long border) {
    ClusterDecision inHalves = split(shard);
    if (!(inHalves instanceof ClusterDecision.Accepted)) {
      return inHalves;
    }
    return state.sharding().shardAt(border) != shard || state.sharding().starts().contains(border)
        ? refused("UNKNOWN_SHARD", "the border %016x does not divide shard %d", border, shard)
        : new ClusterDecision.Accepted(state.splitting(new Split(shard, border, false)));
  }

  private ClusterDecision ofMember(String node, Function<Member, ClusterDecision> decide) {
    return state.node(node).map(decide).orElseGet(() -> unknownNode(node));
  }

  private ClusterDecision unknownShard(int shard) {
    return refused(
        "UNKNOWN_SHARD", "there is no shard %d; there are 0 to %d", shard, state.shards() - 1);
  }

  private ClusterDecision unknownNode(String node) {
    return refused(
        "UNKNOWN_NODE",
        "cluster %s has no node %s; it has %s",
        state.cluster(),
        node,
        state.belonging().map(Member::name).sorted().collect(Collectors.joining(", ")));
  }

  public static String name(int shard) {
    return shard == ClusterState.META ? "meta" : Integer.toString(shard);
  }

  public static String names(List<Integer> shards) {
    return shards.stream().map(AdminCommands::name).collect(Collectors.joining(", "));
  }
}
