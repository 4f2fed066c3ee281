package io.ringhold.server.node;

import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.membership.ClusterController;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.ControlPlaneClient;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.NodeReconciler;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.recovery.RecoveryCoordinator;
import io.ringhold.server.request.Requests;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.sql.SqlRunner;
import java.util.List;

/// The components of a fully started node, as request handlers use them.
public record ServingNode(
    Member self,
    ClusterView view,
    RaftNode raft,
    Requests requests,
    SqlRunner statements,
    PeerClients peers,
    DiskGuard disk,
    MetaGroup meta,
    ClusterController controller,
    NodeReconciler reconciler,
    ControlPlaneClient peerCalls,
    AvailableNode available,
    RecoveryCoordinator recovery) {
  public String name() {
    return self.name();
  }

  /// Returns the replicas that this node leads, without that of the meta group.
  public List<Replica> ledShards() {
    return raft.replicas().stream()
        .filter(replica -> replica.shard() != ClusterState.META && replica.leads())
        .toList();
  }
}
