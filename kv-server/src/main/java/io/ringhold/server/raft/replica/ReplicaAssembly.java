package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.raft.clock.PeerClocks;
import io.ringhold.server.raft.group.Peers;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.CommandLane;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.ShardStateMachine;
import io.ringhold.server.raft.reads.TermConfirmation;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.Checkpoints;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;

/// What all replicas of a node have in common.
///
/// @param allowed what all nodes of the cluster understand
/// @param conflicts of them all: a sum over the open replicas would fall when one moves away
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
    ShardStateMachine.Division division,
    LongAdder conflicts) {}
