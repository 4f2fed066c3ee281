/// Converts between gRPC messages and errors and the node's commands, queries, outcomes and
/// results, for the services and for forwarded requests.
@NullMarked
package io.ringhold.server.wire;

import org.jspecify.annotations.NullMarked;
