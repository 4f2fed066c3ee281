package io.ringhold.storage.compaction;

import java.io.IOException;

/// Thrown when a flush or compaction is abandoned because its shard closes. It leaves no files.
public final class CancelledException extends IOException {
  private static final long serialVersionUID = 1;

  CancelledException() {
    super("cancelled");
  }
}
