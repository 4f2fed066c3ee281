package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// An exclusive file lock, which holds against other processes and within this one.
///
/// The system releases a lock as soon as its process closes any channel to that file. So a request
/// for a lock that this process holds must be refused without opening the file.
record DiskLock(String identity, FileChannel channel) implements Closeable {
  private static final Set<String> HELD = ConcurrentHashMap.newKeySet();

  static DiskLock of(Path file) throws IOException {
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException e) {
      // An earlier engine left the file, or a running one holds it.
    }
    // The file key is the same for every path that leads to the file.
    var identity = String.valueOf(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    if (!HELD.add(identity)) {
      throw new LockedException(file + " is held by another engine of this process");
    }
    try {
      return new DiskLock(identity, locked(file));
    } catch (IOException e) {
      HELD.remove(identity);
      throw e;
    }
  }

  private static FileChannel locked(Path file) throws IOException {
    var channel = FileChannel.open(file, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
      throw new LockedException(file + " is held by another process");
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      HELD.remove(identity);
    }
  }
}
