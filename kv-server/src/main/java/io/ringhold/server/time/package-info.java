/// The node's clocks, deadlines, timeouts and periodic tasks.
@NullMarked
package io.ringhold.server.time;

import org.jspecify.annotations.NullMarked;
