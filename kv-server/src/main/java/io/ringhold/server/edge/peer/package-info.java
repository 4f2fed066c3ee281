/// The server and client sides of the `Peer` gRPC service, by which nodes call each other.
@NullMarked
package io.ringhold.server.edge.peer;

import org.jspecify.annotations.NullMarked;
