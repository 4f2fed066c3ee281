/// Replays Raft logs outside of their groups, and starts new groups from the result.
@NullMarked
package io.ringhold.server.raft.recovery;

import org.jspecify.annotations.NullMarked;
