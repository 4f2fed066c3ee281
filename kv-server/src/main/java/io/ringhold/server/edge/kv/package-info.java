/// The key-value service of gRPC: an adapter above the request layer.
@NullMarked
package io.ringhold.server.edge.kv;

import org.jspecify.annotations.NullMarked;
