/// Who is in a Raft group, what a replica knows of it ([Seat]), and what it asks the others
/// ([Peers]).
@NullMarked
package io.ringhold.server.raft.group;

import org.jspecify.annotations.NullMarked;
