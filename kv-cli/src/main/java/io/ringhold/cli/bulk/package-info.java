/// `kv load` and `kv export`: a keyspace from a file, and into one.
@NullMarked
package io.ringhold.cli.bulk;

import org.jspecify.annotations.NullMarked;
