package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A [Bucket] in a directory, with one file for each object.
///
/// A file is written under a temporary name, synced, closed and only then renamed, because a mount
/// of an object store may upload it as late as the close. The content is encrypted.
final class DirectoryBucket implements Bucket {
  private static final String UNFINISHED = "unfinished-";

  /// A temporary file that nobody has written to for this long was left by a killed process. If its
  /// writer does still run, only that write fails.
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private final Path root;
  private final FileSystem disk;
  private boolean hasDeletedAbandoned;

  DirectoryBucket(Path root) {
    this(root, isOpenToOthers(root) ? new DiskFileSystem() : DiskFileSystem.closedToOthers());
  }

  DirectoryBucket(Path root, FileSystem disk) {
    this.root = root;
    this.disk = disk;
  }

  /// Whether other users can read the repository's first object. If so, new objects follow the
  /// umask, because a backup with some unreadable files is of no use to those who restore from it.
  private static boolean isOpenToOthers(Path root) {
    try {
      return Files.getPosixFilePermissions(root.resolve(Repository.CLUSTER))
          .contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException _) {
      return false; // The repository is new.
    }
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    put(name, out -> out.write(content));
  }

  @Override
  public void put(String name, Content content) throws IOException {
    write(name, content, this::rename);
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    write(name, out -> out.write(content), this::moveIfAbsent);
  }

  private interface Move {
    void run(Path from, Path to) throws IOException;
  }

  private static final class Appender extends OutputStream {
    private final AppendFile file;
    private long written;

    Appender(AppendFile file) {
      this.file = file;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      file.write(from == 0 ? bytes : Arrays.copyOfRange(bytes, from, from + length), length);
      written += length;
    }
  }

  private void write(String name, Content content, Move move) throws IOException {
    Path file = root.resolve(name);
    Path folder = requireNonNull(file.getParent());
    Path unfinished =
        root.resolve(UNFINISHED + Long.toUnsignedString(ThreadLocalRandom.current().nextLong()));
    String step = "create or sync its directory";
    try {
      prepare(folder);
      step = "write and sync the file";
      Appender out;
      try (AppendFile created = disk.create(unfinished)) {
        out = new Appender(created);
        content.writeTo(out);
        created.sync();
      }
      requireSize(unfinished, out.written);
      step = "rename the file";
      move.run(unfinished, file);
      step = "sync its directory";
      disk.syncDirectory(folder);
    } catch (IOException e) {
      throw explained(file, step, e);
    } finally {
      discard(unfinished);
    }
  }

  /// It is synchronized, or one thread could use a folder that another has yet to sync.
  private synchronized void prepare(Path folder) throws IOException {
    if (!hasDeletedAbandoned) {
      deleteAbandoned();
      hasDeletedAbandoned = true;
    }
    disk.createDirectories(folder);
  }

  private void deleteAbandoned() throws IOException {
    long limitMs = Instant.now().minus(ABANDONED_AFTER).toEpochMilli();
    for (String name : list("")) {
      Path file = root.resolve(name);
      if (name.matches(UNFINISHED + "\\d+") && file.toFile().lastModified() < limitMs) {
        discard(file);
      }
    }
  }

  /// Some mounts rename by copying, and a copy can stop halfway.
  private void rename(Path from, Path to) throws IOException {
    long bytes = Files.size(from);
    disk.rename(from, to);
    requireSize(to, bytes);
  }

  /// Moves a file unless the target exists, by a hard link, which fails atomically in that case.
  private void moveIfAbsent(Path from, Path to) throws IOException {
    try {
      disk.link(from, to);
    } catch (IOException | UnsupportedOperationException _) {
      if (Files.notExists(to)) { // this file system has no links
        rename(from, to);
      }
    }
  }

  private static void requireSize(Path file, long bytes) throws IOException {
    long stored = Files.size(file);
    if (stored != bytes) {
      throw new IOException("only %d of %d bytes were stored".formatted(stored, bytes));
    }
  }

  private void discard(Path file) {
    try {
      disk.delete(file);
    } catch (IOException _) {
      // The caller reports the failure that matters, and a later run deletes a temporary file.
    }
  }

  private static IOException explained(Path file, String step, IOException cause) {
    return switch (cause) {
      case NoSpaceException _ ->
          new NoSpaceException(
              errorMessage(
                  file,
                  "the volume or its quota is full",
                  "Enlarge it, or make room with: kv backup delete"));
      case AccessDeniedException _ ->
          new IOException(
              errorMessage(
                  file,
                  "permission denied",
                  "Let the user or the group of this process write to the repository and its directories"),
              cause);
      default ->
          new IOException(
              errorMessage(
                  file,
                  "the file system failed to %s (%s)".formatted(step, cause.getMessage()),
                  "If this happens again, choose a writable volume that can sync files and directories and rename atomically, or use s3://"),
              cause);
    };
  }

  private static String errorMessage(Path file, String problem, String advice) {
    return "cannot write %s: %s. Finished backups are not affected. %s"
        .formatted(file, problem, advice);
  }

  @Override
  public <T> Optional<T> get(String name, Reader<T> reader) throws IOException {
    InputStream opened;
    try {
      opened = Files.newInputStream(root.resolve(name));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
    try (opened) {
      return Optional.of(reader.read(new ObjectStream(name, opened)));
    }
  }

  /// Tells a failed read of an object from the other failures of its reader.
  private static final class ObjectStream extends FilterInputStream {
    private final String name;

    ObjectStream(String name, InputStream file) {
      super(file);
      this.name = name;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      try {
        return in.read(bytes, from, length);
      } catch (IOException e) {
        throw new Unreadable(name, e);
      }
    }
  }

  @Override
  public void forEach(String folder, Visitor visitor) throws IOException {
    if (Files.notExists(root.resolve(folder))) {
      return;
    }
    try (var files = Files.newDirectoryStream(root.resolve(folder))) {
      for (Path file : files) {
        if (describe(folder + file.getFileName()) instanceof Stored object) {
          visitor.visit(object);
        }
      }
    } catch (DirectoryIteratorException e) {
      throw requireNonNull(e.getCause());
    }
  }

  private @Nullable Stored describe(String name) throws IOException {
    try {
      var file = Files.readAttributes(root.resolve(name), BasicFileAttributes.class);
      return new Stored(
          name, file.size(), Long.toString(file.lastModifiedTime().to(TimeUnit.MICROSECONDS)));
    } catch (NoSuchFileException _) {
      return null; // It was deleted after the directory was read.
    }
  }

  /// Reads only the directory, because on a network file system each file's size costs a request.
  @Override
  public List<String> list(String folder) throws IOException {
    try {
      return disk.list(root.resolve(folder)).stream().map(name -> folder + name).toList();
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(root.resolve(name));
    // The tables of a backup are deleted next, so a crash must not bring its manifest back.
    Path manifests = root.resolve(Repository.BACKUPS);
    if (name.startsWith(Repository.BACKUPS) && disk.exists(manifests)) {
      disk.syncDirectory(manifests);
    }
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
