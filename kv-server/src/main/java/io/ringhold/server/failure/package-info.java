/// Why a request has failed, in the words of no protocol. [Errors] makes those of this node.
@NullMarked
package io.ringhold.server.failure;

import org.jspecify.annotations.NullMarked;
