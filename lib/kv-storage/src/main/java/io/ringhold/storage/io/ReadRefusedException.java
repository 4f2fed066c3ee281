package io.ringhold.storage.io;

import java.io.IOException;

/// A read was not made, because its [ReadMode] does not let it wait. Nothing is wrong with the
/// file.
public final class ReadRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  ReadRefusedException(String message) {
    super(message);
  }

  /// Records no stack trace, because the exception is frequent and its callers expect it.
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
