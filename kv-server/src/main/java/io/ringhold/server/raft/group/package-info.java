/// Raft group membership, a replica's view of its group ([RaftMemberView]), and its RPCs to the
/// other replicas ([RaftPeerClient]).
@NullMarked
package io.ringhold.server.raft.group;

import org.jspecify.annotations.NullMarked;
