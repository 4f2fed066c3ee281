/// Makes a read wait until it is fresh enough ([ReadBarrier]). For a linearizable one, the leader
/// confirms its term with its peers ([TermConfirmation]).
@NullMarked
package io.ringhold.server.raft.reads;

import org.jspecify.annotations.NullMarked;
