/// The running node: its components and its lifecycle state.
@NullMarked
package io.ringhold.server.node;

import org.jspecify.annotations.NullMarked;
