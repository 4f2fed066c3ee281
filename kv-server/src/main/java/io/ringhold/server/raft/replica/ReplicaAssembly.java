package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.raft.clock.PeerClocks;
import io.ringhold.server.raft.group.Peers;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.AppliedIndex;
import io.ringhold.server.raft.log.CommandLane;
import io.ringhold.server.raft.log.Digests;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.LogKeeping;
import io.ringhold.server.raft.log.ShardStateMachine;
import io.ringhold.server.raft.reads.TermConfirmation;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.Checkpoints;
import io.ringhold.storage.Shard;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;

/// Puts replicas together, of what is theirs alone and what all of a node have in common.
///
/// @param allowed what all nodes of the cluster understand
public record ReplicaAssembly(
    ShardGroup.Member self,
    LogDirectories logs,
    Timing timing,
    UnaryOperator<CommandLane.Proposer> proposers,
    long logBytesForLate,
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
                logs,
                group.id(),
                logBytesForLate,
                () -> checkpoints.heldFrom(ShardGroup.storeName(group.shard()))),
            incarnation::failed,
            incarnation::behind,
            division);
    return new Replica(
        this,
        group,
        new Replica.Parts(incarnation, store, machine, stateMachine, applied, digests));
  }
}
