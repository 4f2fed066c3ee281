/// Who is in a Raft group, what a replica knows of it ([RaftMemberView]), and what it asks the
/// others ([RaftPeerClient]).
@NullMarked
package io.ringhold.server.raft.group;

import org.jspecify.annotations.NullMarked;
