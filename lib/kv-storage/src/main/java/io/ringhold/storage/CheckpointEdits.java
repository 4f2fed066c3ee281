package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.manifest.DurableState;
import io.ringhold.storage.manifest.Manifest;
import io.ringhold.storage.manifest.VersionEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Changes the manifest of a [Checkpoint] that no engine has open. Each change is durable, atomic,
/// and can be repeated.
public record CheckpointEdits(FileSystem files, Path directory) {
  /// Removes from the manifest the tables that overlap none of the ranges. The table files need not
  /// exist. Outside of the ranges the checkpoint may show old values afterwards.
  ///
  /// @return the file names of the tables that stay
  public Set<String> keepOnly(List<KeyRange> ranges) throws IOException {
    var spans = ranges.stream().map(Direction.FORWARD::span).toList();
    try (var manifest = Manifest.open(files, directory)) {
      var kept = new HashSet<String>();
      var removed = new ArrayList<Long>();
      for (var added : manifest.live().tables()) {
        var table = added.table();
        if (spans.stream().anyMatch(span -> span.touches(table.firstKey(), table.lastKey()))) {
          kept.add(table.fileName());
        } else {
          removed.add(table.number());
        }
      }
      if (!removed.isEmpty()) {
        manifest.commit(new VersionEdit(null, removed, List.of()));
      }
      return kept;
    }
  }

  /// Sets the log position and the caller's opaque metadata in the checkpoint's manifest.
  public void placeAt(LogPosition at, Bytes attachment) throws IOException {
    try (var manifest = Manifest.open(files, directory)) {
      long lastSequence = manifest.live().state().lastSequence();
      var state =
          new DurableState(
              at.term(), at.index(), at.timestampMs(), lastSequence, attachment.array());
      manifest.commit(new VersionEdit(state, List.of(), List.of()));
    }
  }
}
