/// Turns memtables into tables and many tables into fewer: what to merge (pure), what a merge can
/// skip, and the merging itself.
@NullMarked
package io.ringhold.storage.compaction;

import org.jspecify.annotations.NullMarked;
