package io.ringhold.verify.history;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/// Appends each operation to a history file when it ends, as one whole JSON line. Thread-safe.
public final class HistoryWriter implements AutoCloseable {
  private final OutputStream file;
  private final ReentrantLock lock = new ReentrantLock();

  private HistoryWriter(OutputStream file) {
    this.file = file;
  }

  public static HistoryWriter create(Path path) throws IOException {
    return new HistoryWriter(new BufferedOutputStream(Files.newOutputStream(path)));
  }

  public void write(Operation operation) {
    // The line is written in one piece, which the buffer takes or passes on whole.
    byte[] line = (operation + "\n").getBytes(StandardCharsets.UTF_8);
    lock.lock();
    try {
      file.write(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      file.close();
    } finally {
      lock.unlock();
    }
  }
}
