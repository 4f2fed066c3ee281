package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A file system whose files are opened and read through a [ReadPool].
record PooledFileSystem(FileSystem files, ReadPool pool) implements FileSystem {
  private record PooledFile(ReadFile file, ReadPool pool) implements ReadFile {
    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public byte[] read(long offset, int length) throws IOException {
      return pool.read(length, () -> file.read(offset, length));
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  @Override
  public ReadFile open(Path file) throws IOException {
    return new PooledFile(pool.open(() -> files.open(file)), pool);
  }

  @Override
  public ReadStats readStats() {
    return pool.stats();
  }

  @Override
  public AppendFile create(Path file) throws IOException {
    return files.create(file);
  }

  @Override
  public void createZeros(Path file, long bytes) throws IOException {
    files.createZeros(file, bytes);
  }

  @Override
  public AppendFile writeOver(Path file, byte[] head) throws IOException {
    return files.writeOver(file, head);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    files.rename(from, to);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    files.link(existing, link);
  }

  @Override
  public void delete(Path path) throws IOException {
    files.delete(path);
  }

  @Override
  public boolean exists(Path path) {
    return files.exists(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return files.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    files.createDirectories(directory);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    files.syncDirectory(directory);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return files.usableBytes(directory);
  }

  @Override
  public long openFilesMax() {
    return files.openFilesMax();
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return files.lock(file);
  }
}
