/// The time that a leader writes into its log ([LeaderClock]): the median of its voters' clocks.
@NullMarked
package io.ringhold.server.raft.clock;

import org.jspecify.annotations.NullMarked;
