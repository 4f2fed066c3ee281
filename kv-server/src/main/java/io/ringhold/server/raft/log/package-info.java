/// The Raft log, which is the only write-ahead log. A write goes in through the shard's
/// [GroupCommitQueue]; [ShardStateMachine] hands what is committed to the deterministic
/// [io.ringhold.server.shard.ShardMachine].
@NullMarked
package io.ringhold.server.raft.log;

import org.jspecify.annotations.NullMarked;
