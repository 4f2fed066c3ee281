/// How a gRPC call or HTTP request runs on this node: on a virtual thread, within its deadline and
/// its share of the memory, and for whom it is meant.
///
/// Calls arrive on an event loop and are handed to a virtual thread each ([CallRunner]); from there
/// on all code blocks plainly.
@NullMarked
package io.ringhold.server.edge.calls;

import org.jspecify.annotations.NullMarked;
