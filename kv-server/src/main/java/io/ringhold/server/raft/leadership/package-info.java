/// Who shall lead: elections that prefer a replica which can serve ([Elections]), and leaders that
/// hand over ([LeaderBalancer], [LeadershipWatchdog]).
@NullMarked
package io.ringhold.server.raft.leadership;

import org.jspecify.annotations.NullMarked;
