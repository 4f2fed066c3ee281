/// The write-ahead log of a standalone store, which keeps its writes until they are in tables.
@NullMarked
package io.ringhold.storage.wal;

import org.jspecify.annotations.NullMarked;
