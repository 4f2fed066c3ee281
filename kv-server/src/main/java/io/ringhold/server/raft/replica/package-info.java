/// [ReplicaLifecycle] owns this node's data of one shard from creation to deletion; [Replica]
/// serves it while it is open.
@NullMarked
package io.ringhold.server.raft.replica;

import org.jspecify.annotations.NullMarked;
