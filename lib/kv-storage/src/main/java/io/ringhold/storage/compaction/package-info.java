/// Flushes and compactions: choosing the tables to merge, and writing the new tables.
@NullMarked
package io.ringhold.storage.compaction;

import org.jspecify.annotations.NullMarked;
