/// Limits what the calls of clients may use on a node: memory, and the number of calls in flight.
@NullMarked
package io.ringhold.server.edge.load;

import org.jspecify.annotations.NullMarked;
