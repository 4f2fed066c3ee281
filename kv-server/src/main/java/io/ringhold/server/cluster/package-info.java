/// The cluster document, and every decision about it as a pure function: who belongs to the
/// cluster, which disk holds which shard, and what is being moved. The package uses no clock,
/// randomness or I/O; observations are passed in as arguments.
@NullMarked
package io.ringhold.server.cluster;

import org.jspecify.annotations.NullMarked;
