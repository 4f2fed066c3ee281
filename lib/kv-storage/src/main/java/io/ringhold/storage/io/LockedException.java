package io.ringhold.storage.io;

import java.io.IOException;

/// Thrown when another engine holds the lock of the data directory.
public final class LockedException extends IOException {
  private static final long serialVersionUID = 1;

  public LockedException(String message) {
    super(message);
  }
}
