/// The commands that show where the shards are, and what each node says of its replicas.
@NullMarked
package io.ringhold.cli.status;

import org.jspecify.annotations.NullMarked;
