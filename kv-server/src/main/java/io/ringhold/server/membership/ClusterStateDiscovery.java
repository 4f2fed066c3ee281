package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.ShardGroup;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Fetches the cluster document from the seed addresses, and from voters that the local copy lacks.
///
/// [NodeReconciler] asks the members that the node knows. If all of them were replaced while it was
/// away, none answers. The node would still follow and win elections, but could not reach the other
/// voters to confirm a read. All methods block, and are for one thread.
public final class ClusterStateDiscovery {
  private static final Logger LOG = System.getLogger(ClusterStateDiscovery.class.getName());

  /// Fetches documents from other nodes. A result is empty unless it is newer than the known one.
  public interface Calls {
    Optional<ClusterState> fromSeed(String grpcAddress, ClusterState known);

    Optional<ClusterState> fromVoter(ShardGroup.Member voter, ClusterState known);
  }

  private final ClusterView view;
  private final List<String> seeds;
  private final Calls calls;
  private int nextSeed;

  public ClusterStateDiscovery(ClusterView view, List<String> seeds, Calls calls) {
    this.view = view;
    this.seeds = List.copyOf(seeds);
    this.calls = calls;
  }

  /// Fetches a newer cluster document from each voter that this node's document does not list.
  public void askUnknown(List<ShardGroup.Member> voters) {
    for (ShardGroup.Member voter : voters) {
      if (view.state().store(voter.storeId()).isEmpty()) {
        take(() -> calls.fromVoter(voter, view.state()));
      }
    }
  }

  /// Asks the next seed for a newer cluster document, even if its address belongs to a known node,
  /// because that node may have a new disk by now.
  public void askNextSeed() {
    if (!seeds.isEmpty()) {
      take(() -> calls.fromSeed(seeds.get(nextSeed), view.state()));
      nextSeed = (nextSeed + 1) % seeds.size();
    }
  }

  private void take(Supplier<Optional<ClusterState>> answer) {
    try {
      // An address that this cluster has given up may belong to another cluster.
      answer
          .get()
          .filter(heard -> heard.clusterId().equals(view.state().clusterId()))
          .ifPresent(view::offer);
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "another node's document cannot be read: {0}", Causes.message(e));
    }
  }
}
