package io.ringhold.server.transfer;

import io.ringhold.storage.LogPosition;
import java.util.List;

/// The id, log position and file list of a checkpoint that another node offers for download.
///
/// @param id identifies the checkpoint on that node, for as long as it is read
/// @param position the last log entry that the checkpoint holds
/// @param voters the voters at that position or later; empty from an older version
public record CheckpointDescriptor(
    String id, LogPosition position, String voters, List<CheckpointFile> files) {
  public CheckpointDescriptor {
    files = List.copyOf(files);
  }

  public long bytes() {
    return files.stream().mapToLong(CheckpointFile::bytes).sum();
  }
}
