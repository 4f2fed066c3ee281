/// How much the calls of clients may take of a node: memory, and places among those under way.
@NullMarked
package io.ringhold.server.edge.load;

import org.jspecify.annotations.NullMarked;
