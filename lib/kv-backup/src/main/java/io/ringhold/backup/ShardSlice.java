package io.ringhold.backup;

import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import java.util.Optional;

/// The keys of a [RebuiltShard] that lie in one part of its hash range.
record ShardSlice(RebuiltShard shard, Arc arc) {
  /// Returns the part of this slice within another hash range, or empty if they do not overlap.
  Optional<ShardSlice> within(Arc other) {
    long start = other.contains(arc.start()) ? arc.start() : other.start();
    long end = other.contains(arc.end() - 1) ? arc.end() : other.end();
    return arc.contains(start)
        ? Optional.of(new ShardSlice(shard, new Arc(start, end)))
        : Optional.empty();
  }

  /// Advances a cursor to the next unleased key in this slice's hash range; false at the end.
  boolean next(Cursor cursor) {
    while (cursor.next()) {
      if (shard.restores(cursor.key(), arc)) {
        return true;
      }
    }
    return false;
  }
}
