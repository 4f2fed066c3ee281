/// Who shall lead: elections that prefer a replica which can serve ([ElectionPolicy]), and leaders
/// that hand over ([LeaderBalancer], [LeadershipWatchdog]).
@NullMarked
package io.ringhold.server.raft.leadership;

import org.jspecify.annotations.NullMarked;
