package io.ringhold.backup;

import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;

/// The keys of a rebuilt shard that lie in a part of its arc.
record Slice(RebuiltShard shard, Arc arc) {
  /// Moves a cursor of the shard to the next entry that is to be restored.
  boolean next(Cursor cursor) {
    while (cursor.next()) {
      if (shard.restores(cursor.key(), arc)) {
        return true;
      }
    }
    return false;
  }
}
