package io.ringhold.storage.sstable;

import java.io.IOException;
import java.nio.file.Path;

/// Thrown to a reader that had not retained a table when it was closed. It must retry on a new
/// view.
public final class TableGoneException extends IOException {
  private static final long serialVersionUID = 1;

  TableGoneException(Path path) {
    super(path + " is gone");
  }
}
