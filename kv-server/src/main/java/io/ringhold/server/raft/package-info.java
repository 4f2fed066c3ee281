/// Replication of shards by Apache Ratis. Nothing of Ratis is seen outside of this package and
/// those below it.
///
/// [RaftNode] is the Raft server of this node, and puts the parts together. Each of them uses only
/// those after it: `leadership`, `replica`, `reads` and `clock`, `log`, `ratis`, `group`.
@NullMarked
package io.ringhold.server.raft;

import org.jspecify.annotations.NullMarked;
