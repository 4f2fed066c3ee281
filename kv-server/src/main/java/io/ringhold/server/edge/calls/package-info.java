/// Runs the gRPC calls and HTTP requests of this node within their deadline and their share of
/// memory, and checks that they are meant for this node.
///
/// Calls arrive on an event loop. [CallRunner] begins a handler that returns a future there, and
/// gives each handler that blocks a virtual thread.
@NullMarked
package io.ringhold.server.edge.calls;

import org.jspecify.annotations.NullMarked;
