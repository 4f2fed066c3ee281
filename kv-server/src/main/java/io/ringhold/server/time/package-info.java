/// How long a node waits.
@NullMarked
package io.ringhold.server.time;

import org.jspecify.annotations.NullMarked;
