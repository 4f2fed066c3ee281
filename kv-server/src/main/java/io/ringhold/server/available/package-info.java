/// Runs the state machines of `kv-available` on this node: gives them a thread, a disk, a clock and
/// the other nodes. Begin with [AvailableNode]. ADR 22 says what this package must guarantee.
///
/// Everything but the methods of [AvailableNode] runs on the thread of [AvailableEventLoop].
@NullMarked
package io.ringhold.server.available;

import org.jspecify.annotations.NullMarked;
