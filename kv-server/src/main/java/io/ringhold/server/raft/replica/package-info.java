/// [ReplicaLifecycle] owns what the node has of one shard, as long as it has anything; [Replica]
/// serves it while it is open.
@NullMarked
package io.ringhold.server.raft.replica;

import org.jspecify.annotations.NullMarked;
