package io.ringhold.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/// Bytes on disk are not what was written.
public final class CorruptFileException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;

  public CorruptFileException(Path file, long offset, String what) {
    super(file + " is damaged at byte " + offset + ": " + what);
    this.file = file.toString();
    this.offset = offset;
  }

  public String file() {
    return file;
  }

  public long offset() {
    return offset;
  }
}
