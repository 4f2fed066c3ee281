/// How long a node waits, and until when.
@NullMarked
package io.ringhold.server.time;

import org.jspecify.annotations.NullMarked;
