package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.raft.clock.PeerClocks;
import io.ringhold.server.raft.group.PeerBacklogs;
import io.ringhold.server.raft.group.PeerDisks;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.log.ShardStateMachine;
import io.ringhold.server.raft.reads.TermConfirmation;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.CheckpointProvider;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;

/// The node-wide services and settings from which every [Replica] is built.
///
/// @param allowed what all nodes of the cluster understand
/// @param conflicts counts the writes and transaction steps that had to wait for a locked key. It
///   is node-wide, because a sum over the open replicas would fall when one moves away
public record ReplicaDependencies(
    ShardGroup.Member self,
    LogDirectories logs,
    Timing timing,
    UnaryOperator<GroupCommitQueue.Proposer> proposers,
    LongSupplier entryIntervalNanos,
    long logBytesForAbsentMax,
    RaftServer server,
    RaftPeerClient peers,
    TermConfirmation confirmation,
    PeerClocks clocks,
    PeerDisks disks,
    PeerBacklogs backlogs,
    CheckpointProvider checkpoints,
    Predicate<Feature> allowed,
    ShardStateMachine.SplitHandler onSplit,
    LongAdder conflicts) {}
