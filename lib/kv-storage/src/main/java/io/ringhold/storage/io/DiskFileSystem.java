package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;

/// The operating system's file system.
public final class DiskFileSystem implements FileSystem {
  private static final int ZEROS_AT_ONCE = 1 << 20;
  private static final String NO_SPACE = noSpace();

  private static final Pattern OPEN_FILES_LIMIT = Pattern.compile("Max open files +(\\d{1,18}) ");

  /// The limit of open files that is assumed if `/proc` does not give it, as on macOS.
  private static final long OPEN_FILES_ASSUMED = 4_096;

  private final boolean isScratch;
  private final boolean isClosedToOthers;

  public DiskFileSystem() {
    this(/* isScratch= */ false, /* isClosedToOthers= */ false);
  }

  private DiskFileSystem(boolean isScratch, boolean isClosedToOthers) {
    this.isScratch = isScratch;
    this.isClosedToOthers = isClosedToOthers;
  }

  /// Returns a file system for temporary files that are scanned and need not survive a crash. It
  /// reads ahead and skips file syncs, so a file that is deleted soon never reaches the disk.
  public static DiskFileSystem forScratch() {
    return new DiskFileSystem(/* isScratch= */ true, /* isClosedToOthers= */ false);
  }

  /// Returns a file system whose new files and directories give no permission to other users. The
  /// umask still decides for the group. It never calls `chmod`, which some mounts refuse.
  public static DiskFileSystem closedToOthers() {
    return new DiskFileSystem(/* isScratch= */ false, /* isClosedToOthers= */ true);
  }

  private FileAttribute<?>[] mode(String closed) {
    return isClosedToOthers
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(closed))
        }
        : new FileAttribute<?>[0];
  }

  @Override
  public AppendFile create(Path file) throws IOException {
    checked(() -> Files.createFile(file, mode("rw-rw----")));
    var created = new DiskAppendFile(file, 0);
    return isScratch ? new Unsynced(created) : created;
  }

  private record Unsynced(AppendFile file) implements AppendFile {
    @Override
    public void write(byte[] bytes, int length) throws IOException {
      file.write(bytes, length);
    }

    @Override
    public void sync() {}

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  @Override
  public void createZeros(Path file, long bytes) throws IOException {
    byte[] zeros = new byte[ZEROS_AT_ONCE];
    try (AppendFile created = create(file)) {
      for (long left = bytes; left > 0; left -= ZEROS_AT_ONCE) {
        created.write(zeros, (int) Math.min(left, ZEROS_AT_ONCE));
      }
      created.sync();
    }
  }

  @Override
  public AppendFile writeOver(Path file, byte[] head) throws IOException {
    // Uses O_DSYNC, because a sync would also write what an earlier use left in the page cache.
    try (var synced = new RandomAccessFile(file.toFile(), "rwd")) {
      checked(() -> synced.write(head));
    }
    return new DiskAppendFile(file, head.length);
  }

  @Override
  public ReadFile open(Path file) throws IOException {
    if (isScratch) {
      long size = Files.size(file);
      return new ReadAhead(new DiskReadFile(file), size);
    }
    return new DiskReadFile(file);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    checked(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    checked(() -> Files.createLink(link, existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (var paths = Files.list(directory)) {
      return paths.map(path -> String.valueOf(path.getFileName())).sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    var parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    // Another thread may have been quicker.
    checked(() -> Files.createDirectories(directory, mode("rwxrwx---")));
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    // Java can sync a directory only by opening it for reading and forcing it, which Linux and
    // macOS allow. The channel is asynchronous because an interrupt would close any other kind.
    try (var channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes(Path directory) {
    // Avoids FileStore, whose lookup fails where the mount table does not list the directory.
    return directory.toFile().getUsableSpace();
  }

  @Override
  public long openFilesMax() {
    try {
      var limit = OPEN_FILES_LIMIT.matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find() ? Long.parseLong(limit.group(1)) : OPEN_FILES_ASSUMED;
    } catch (IOException _) {
      return OPEN_FILES_ASSUMED;
    }
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return DiskLock.of(file);
  }

  interface DiskCall {
    void run() throws IOException;
  }

  /// Runs a call, and throws [NoSpaceException] if its error message says that the disk is full.
  static void checked(DiskCall call) throws IOException {
    try {
      call.run();
    } catch (IOException e) {
      throw isNoSpace(e) ? new NoSpaceException(String.valueOf(e.getMessage())) : e;
    }
  }

  private static boolean isNoSpace(IOException e) {
    var message = String.valueOf(e.getMessage());
    return message.contains("No space left on device")
        || message.contains("quota exceeded")
        || message.contains(NO_SPACE);
  }

  /// Returns the system's localized message for a full disk, found by writing to `/dev/full`.
  private static String noSpace() {
    try (var full = Files.newOutputStream(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      full.write(0);
      return "No space left on device";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
