package io.ringhold.storage.sstable;

import java.io.IOException;
import java.nio.file.Path;

/// Thrown to a reader of a closed table that it had not retained. It must retry on a new view.
public final class TableGoneException extends IOException {
  private static final long serialVersionUID = 1;

  TableGoneException(Path path) {
    super(path + " is gone");
  }
}
