/// Leader choice: elections that prefer a replica which can serve ([ElectionPolicy]), and
/// leadership transfers ([LeaderBalancer], [LeadershipWatchdog]).
@NullMarked
package io.ringhold.server.raft.leadership;

import org.jspecify.annotations.NullMarked;
