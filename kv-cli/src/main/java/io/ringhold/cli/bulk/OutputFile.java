package io.ringhold.cli.bulk;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.ringhold.cli.display.Interruption;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Writes a file that is named on the command line, once its content is complete. Only its owner
/// can read a new file. A file that exists keeps its owner, group, permissions and links.
final class OutputFile {
  private static final Set<String> STDOUT =
      Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
  private static final int LINKS_MAX = 40;

  interface Content<T> {
    T writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  private OutputFile() {}

  static boolean isStdout(String name) {
    return STDOUT.contains(name);
  }

  /// Whether what is written cannot be taken back, as with stdout, a pipe or a device.
  static boolean isStream(String name) throws IOException {
    return isStdout(name) || isStream(behindLinks(name));
  }

  private static boolean isStream(Path target) throws IOException {
    return isDescriptor(target) || (Files.exists(target) && !Files.isRegularFile(target));
  }

  static <T> T write(String name, Content<T> content) throws IOException, InterruptedException {
    Path target = behindLinks(name);
    if (isStream(target)) {
      // A rename would put a file in place of a pipe or a device, or of what `3>>log` has opened.
      try (OutputStream out = Files.newOutputStream(target, WRITE, APPEND)) {
        return content.writeTo(out);
      }
    }
    if (Files.exists(target) && !Files.isWritable(target)) {
      throw Failure.usage("cannot write " + name + ": permission denied");
    }
    return replace(target, content);
  }

  /// Follows symbolic links to the file to write, which need not exist. It stops at `/dev/fd/N`.
  private static Path behindLinks(String name) throws IOException {
    Path path = Path.of(name).toAbsolutePath();
    for (int links = 0; links < LINKS_MAX; links++) {
      if (Files.isDirectory(path)) {
        throw Failure.usage("cannot write " + name + ": it is a directory");
      }
      if (!Files.isDirectory(directoryOf(path))) {
        throw Failure.usage("cannot write " + name + ": its directory does not exist");
      }
      if (isDescriptor(path) || !Files.isSymbolicLink(path)) {
        return path;
      }
      path = path.resolveSibling(Files.readSymbolicLink(path));
    }
    throw Failure.usage("cannot write " + name + ": its symbolic links form a loop");
  }

  private static Path directoryOf(Path file) {
    return requireNonNull(file.getParent());
  }

  private static boolean isDescriptor(Path path) throws IOException {
    return directoryOf(path).toRealPath().toString().matches("/dev/fd|/proc/.*/fd");
  }

  private static <T> T replace(Path target, Content<T> content)
      throws IOException, InterruptedException {
    Path part = privateDirectoryIn(directoryOf(target)).resolve("part");
    try (var _ = Interruption.then(() -> discard(part))) {
      if (Files.exists(target)) {
        // The only way in Java to pass an access control list on.
        Files.copy(target, part, COPY_ATTRIBUTES);
      } else {
        Files.createFile(
            part,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      T result = fill(part, content);
      if (!Files.exists(target) || canStandFor(part, target)) {
        Files.move(part, target, ATOMIC_MOVE);
      } else {
        fill(target, out -> Files.copy(part, out));
      }
      return result;
    } finally {
      discard(part);
    }
  }

  private static Path privateDirectoryIn(Path directory) throws IOException {
    try {
      return Files.createTempDirectory(directory, "kv-unfinished-");
    } catch (AccessDeniedException _) {
      throw new AccessDeniedException(directory.toString());
    }
  }

  private static <T> T fill(Path file, Content<T> content)
      throws IOException, InterruptedException {
    T result;
    try (OutputStream out = Files.newOutputStream(file)) {
      result = content.writeTo(out);
    }
    try (var written = FileChannel.open(file, WRITE)) {
      written.force(true);
    }
    return result;
  }

  /// Whether `part` can replace `target`: both have the same owner, group, mode and link count.
  private static boolean canStandFor(Path part, Path target) throws IOException {
    String identity = "unix:uid,gid,mode,nlink";
    return Files.readAttributes(part, identity).equals(Files.readAttributes(target, identity));
  }

  /// Deletes the temporary file and its directory, or leaves them behind without an error.
  private static void discard(Path part) {
    var _ = part.toFile().delete();
    var _ = directoryOf(part).toFile().delete();
  }
}
