package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;

/// A finished file that many threads can read. Interrupting one reader does not affect the others.
public interface ReadFile extends Closeable {

  long size() throws IOException;

  /// Reads exactly `length` bytes.
  ///
  /// @throws java.io.EOFException when the file ends before
  byte[] read(long offset, int length) throws IOException;
}
