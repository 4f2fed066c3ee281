package io.ringhold.server.raft;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.transfer.Checkpoints;
import io.ringhold.storage.Shard;
import java.util.function.Predicate;
import org.apache.ratis.server.RaftServer;

/// Puts replicas together, of what is theirs alone and what all of a node have in common.
///
/// @param allowed what all nodes of the cluster understand
record ReplicaAssembly(
    RaftNode.Options options,
    RaftNode.Seams seams,
    RaftServer server,
    Peers peers,
    TermConfirmation confirmation,
    PeerClocks clocks,
    Checkpoints checkpoints,
    Predicate<Feature> allowed,
    ShardStateMachine.Division division) {
  Replica replica(ShardGroup group, Shard store, LocalReplica.Incarnation incarnation) {
    AppliedIndex applied = new AppliedIndex();
    Digests digests = new Digests();
    ShardMachine machine = new ShardMachine(group.shard(), store);
    ShardStateMachine stateMachine =
        new ShardStateMachine(
            store,
            machine,
            applied,
            digests,
            new LogKeeping(
                options.logs(),
                group.id(),
                seams.logBytesForLate(),
                () -> checkpoints.heldFrom(RaftNode.storeName(group.shard()))),
            incarnation::failed,
            incarnation::behind,
            division);
    return new Replica(
        this,
        group,
        new Replica.Parts(incarnation, store, machine, stateMachine, applied, digests));
  }
}
