/// Routes a key to the replica that serves it, on this or another node. [ShardDispatcher] does not
/// depend on gRPC; [GrpcForwarding] and [PeerClients] do.
@NullMarked
package io.ringhold.server.routing;

import org.jspecify.annotations.NullMarked;
