package io.ringhold.server.routing;

import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Refusal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Finds the replica for a request. A request is forwarded at most once: one that comes forwarded
/// is answered here, whatever the answer.
public final class Router implements Routes {
  private final String self;
  private final ClusterView view;
  private final RaftNode raft;

  /// The node to try next for each shard that this node cannot serve: its leader, or a guess.
  private final Map<Integer, String> leaderHints = new ConcurrentHashMap<>();

  public Router(String self, ClusterView view, RaftNode raft) {
    this.self = self;
    this.view = view;
    this.raft = raft;
  }

  @Override
  public Sharding sharding() {
    return view.state().sharding();
  }

  @Override
  public Route forWrite(int shard, boolean forwarded) {
    Replica here = raft.replica(shard);
    if (here == null || here.problem() != null) {
      return elsewhere(shard, forwarded);
    }
    String leader = here.leader();
    if (leader == null && !isPlacedHere(shard)) {
      return elsewhere(shard, forwarded);
    }
    return forwarded || leader == null || leader.equals(self)
        ? new Route.Local(here)
        : new Route.Remote(leader);
  }

  /// Routes a read to the local replica if it is open and assigned to this node, else like a write.
  /// A follower's ReadIndex call is no slower than forwarding, and serves all waiting reads.
  @Override
  public Route forRead(int shard, boolean forwarded) {
    Replica here = raft.replica(shard);
    return here == null || here.problem() != null || !isPlacedHere(shard)
        ? forWrite(shard, forwarded)
        : new Route.Local(here);
  }

  private Route elsewhere(int shard, boolean forwarded) {
    List<String> others = others(shard);
    if (forwarded || others.isEmpty()) {
      if (raft.locals().startingShards().contains(shard)) {
        String why =
            "node %s is still opening shard %d; nothing was done, try again".formatted(self, shard);
        return new Route.Refused(Refusal.of(Refusal.Reason.NOT_READY, why));
      }
      return new Route.Refused(
          Refusal.of(
              raft.locals().quarantined().containsKey(shard)
                  ? Refusal.Reason.SHARD_UNAVAILABLE
                  : Refusal.Reason.SHARD_MOVED,
              "node %s does not serve shard %d%s; at epoch %d its replicas belong on %s. Nothing was done: ask one of them"
                  .formatted(self, shard, problem(shard), view.state().epoch(), nodes(shard))));
    }
    String hint = leaderHints.get(shard);
    return new Route.Remote(hint != null && others.contains(hint) ? hint : others.getFirst());
  }

  private String problem(int shard) {
    String problem = raft.locals().quarantined().get(shard);
    return problem == null ? "" : " (" + problem + ")";
  }

  private boolean isPlacedHere(int shard) {
    return view.state().isPlaced(shard, raft.storeId());
  }

  private List<String> nodes(int shard) {
    ClusterState state = view.state();
    // The caller may know of a split that this node has not heard of.
    return shard < state.shards() ? state.nodesOf(shard) : List.of();
  }

  private List<String> others(int shard) {
    return nodes(shard).stream().filter(node -> !node.equals(self)).toList();
  }

  /// Records which node leads a shard. It ignores this node's own name, which is a stale hint.
  @Override
  public void leaderIs(int shard, String node) {
    if (!node.equals(self)) {
      leaderHints.put(shard, node);
    }
  }

  @Override
  public void couldNotAnswer(int shard, String node) {
    List<String> others = others(shard);
    if (!others.isEmpty()) {
      leaderHints.put(shard, others.get((others.indexOf(node) + 1) % others.size()));
    }
  }
}
