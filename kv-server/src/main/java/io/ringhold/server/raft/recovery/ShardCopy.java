package io.ringhold.server.raft.recovery;

import io.ringhold.ring.Arc;
import io.ringhold.server.shard.TransactionTrace;
import io.ringhold.storage.LogPosition;
import java.util.List;
import java.util.Set;

/// Describes a replica after its whole log was applied. Each split in that log gives one more copy,
/// with the keys that the split gave away.
///
/// @param name the name of its store among the [ReplayedCopies] of its disk
/// @param arc the arc as the replica knows it: a start or an end that no split has set is 0
/// @param highestHash the highest hash among some of its keys, which proves that it reaches so far
/// @param logEnd the last position of the replica's log
/// @param completeAtMs the copy has all writes before this time
/// @param voters the voters' store ids; two sets during a change, and none if they are unknown

public record ShardCopy(
    String name,
    int shard,
    Arc arc,
    long highestHash,
    LogPosition logEnd,
    long completeAtMs,
    long lastVersion,
    List<Set<String>> voters,
    List<TransactionTrace> transactions) {}
