/// `kv verify --mode available`: clients of an AVAILABLE keyspace, and the checker of what they
/// saw. It knows no dots and no vectors, only which values each write had been shown.
@NullMarked
package io.ringhold.verify.available;

import org.jspecify.annotations.NullMarked;
