package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;

/// A file that is open for sequential writes and fsync.
public interface AppendFile extends Closeable {

  /// Appends the first `length` bytes, or fails with an unknown part of them written.
  void write(byte[] bytes, int length) throws IOException;

  default void write(byte[] bytes) throws IOException {
    write(bytes, bytes.length);
  }

  /// Makes all written bytes durable. It must not be retried: a retry could falsely report success.
  void sync() throws IOException;
}
