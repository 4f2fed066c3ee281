/// Reads the configuration of a node, starts its parts in order, and stops them in reverse.
@NullMarked
package io.ringhold.server.boot;

import org.jspecify.annotations.NullMarked;
