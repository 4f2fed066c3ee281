package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A [Bucket] in a directory, with one file for each object.
record DirectoryBucket(Path root) implements Bucket {
  /// The size of one write, limited because the JDK keeps a native buffer that large per thread.
  private static final int WRITE_BYTES = 256 << 10;

  @Override
  public void put(String name, byte[] content) throws IOException {
    write(name, content, (from, to) -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    write(name, content, DirectoryBucket::moveIfAbsent);
  }

  /// Moves a file unless the target exists, by a hard link, which fails atomically in that case.
  private static void moveIfAbsent(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (FileSystemException | UnsupportedOperationException _) {
      if (!Files.exists(to)) { // this file system has no links
        Files.move(from, to);
      }
    }
    Files.deleteIfExists(from);
  }

  private interface Move {
    void run(Path from, Path to) throws IOException;
  }

  private void write(String name, byte[] content, Move move) throws IOException {
    Path file = root.resolve(name);
    Path folder = requireNonNull(file.getParent());
    var disk = new DiskFileSystem();
    synchronized (this) { // else one thread could use a folder that another has yet to sync
      disk.createDirectories(folder);
    }
    Path unfinished = Files.createTempFile(root, "unfinished-", "");
    try (var out = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
      for (int at = 0; at < content.length; ) {
        at += out.write(ByteBuffer.wrap(content, at, Math.min(WRITE_BYTES, content.length - at)));
      }
      out.force(true);
      move.run(unfinished, file);
      disk.syncDirectory(folder);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      throw new IOException("cannot write %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(root.resolve(name)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(String folder) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      return files.map(file -> folder + file.getFileName()).sorted().toList();
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
