/// The node's data directory: its identity, its lock and its free space.
@NullMarked
package io.ringhold.server.disk;

import org.jspecify.annotations.NullMarked;
