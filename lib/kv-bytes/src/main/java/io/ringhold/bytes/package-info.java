/// Keys, values and ranges of keys, as the engine, SQL and replication hand them to each other.
@NullMarked
package io.ringhold.bytes;

import org.jspecify.annotations.NullMarked;
