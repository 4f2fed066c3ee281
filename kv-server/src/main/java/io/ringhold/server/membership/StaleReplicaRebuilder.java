package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.RebuildPlanner;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.replica.Replica;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/// Gives up a replica that is too far behind for the log, if its copy fits on the disk only in its
/// place. It takes the path of a damaged replica, which is deleted only after it has lost its vote.
///
/// The cluster document takes one rebuild of a shard at a time. A node also asks for only one at a
/// time, because each counts on the same free space.
record StaleReplicaRebuilder(Member self, RaftNode raft, ControlPlaneClient peerCalls) {
  private static final Logger LOG = System.getLogger(NodeReconciler.class.getName());
  private static final String WHY =
      "it is far behind, and a copy of the shard fits on the disk only in its place";

  void check(ClusterState state) {
    for (Replica replica : raft.replicas()) {
      if (raft.transfers().fitsOnlyInPlaceOf(replica) && mayGiveUp(state, replica.shard())) {
        giveUp(state, replica);
        return;
      }
    }
  }

  private boolean mayGiveUp(ClusterState state, int shard) {
    boolean waitsForRebuild =
        state.isPlaced(shard, self.storeId())
            && (RebuildPlanner.isUnderWay(state, shard)
                || RebuildPlanner.isUnderWayOn(state, self.storeId()));
    return !waitsForRebuild
        && RebuildPlanner.canSpare(self.storeId(), ShardLeaderLookup.of(state, shard, peerCalls));
  }

  private void giveUp(ClusterState state, Replica replica) {
    LOG.log(
        Level.WARNING,
        "shard={0} the replica here is to be deleted and copied again: {1}. A majority of the replicas is current",
        replica.shard(),
        WHY);
    if (state.isPlaced(replica.shard(), self.storeId())) {
      peerCalls.reportDamage(self, replica.shard());
    } else {
      // A move is still adding this replica, and copies it again if it is quarantined.
      replica.incarnation().quarantine(WHY);
    }
  }
}
