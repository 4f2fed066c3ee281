/// Reads and writes the `google.rpc.Status` of an error, for nodes, clients and tools alike.
@NullMarked
package io.ringhold.api.status;

import org.jspecify.annotations.NullMarked;
