package io.ringhold.storage.manifest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sums up the edits of a manifest from its first one on, so that a replay builds the levels once
/// and not once for each edit.
final class BulkVersionEdit {
  private final Map<Long, VersionEdit.Added> tables = new HashMap<>();
  private DurableState state = DurableState.NONE;

  /// Adds an edit. Throws [IllegalStateException] if it removes an absent or adds a present table.
  void accumulate(VersionEdit edit) {
    for (long number : edit.removed()) {
      if (tables.remove(number) == null) {
        throw LiveTables.notLive(number);
      }
    }
    for (var added : edit.added()) {
      if (tables.put(added.table().number(), added) != null) {
        throw LiveTables.addedAgain(added.table().number());
      }
    }
    if (edit.state() instanceof DurableState next) {
      state = next;
    }
  }

  /// Returns the state after all edits. Throws [IllegalStateException] for overlaps below level 0.
  LiveTables result() {
    return LiveTables.none().with(new VersionEdit(state, List.of(), List.copyOf(tables.values())));
  }
}
