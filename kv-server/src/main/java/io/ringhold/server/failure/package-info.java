/// The protocol-independent failures of requests. [Errors] creates those of this node.
@NullMarked
package io.ringhold.server.failure;

import org.jspecify.annotations.NullMarked;
