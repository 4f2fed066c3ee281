package io.ringhold.server.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files and directories that a running node writes again after its data directory was emptied.
/// They hold no user data and no vote, so a directory that has nothing else counts as an empty
/// disk.
final class LeftoverFiles {
  private static final Logger LOG = System.getLogger(LeftoverFiles.class.getName());
  private static final Pattern NAME =
      Pattern.compile("(ballast|ballast-start|cluster|marks|replicas)(\\.new)?");
  private static final Pattern DIRECTORY =
      Pattern.compile("checkpoints|raft|raft-parked|recovery|shards|transfers|uploads");
  private static final byte[] HEADER = "ringhold ".getBytes(US_ASCII);

  private LeftoverFiles() {}

  /// Whether a running node may have recreated this path after its data directory was emptied. The
  /// name must be one of a node's. As another program may use it too, a directory must also hold no
  /// files, and a file must begin with `ringhold ` (or, if ballast or `.new`, be blank).
  static boolean includes(Path file) throws IOException {
    String name = file.getFileName().toString();
    if (DIRECTORY.matcher(name).matches()) {
      return holdsOnlyDirectories(file);
    }
    if (!NAME.matcher(name).matches() || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] first = in.readNBytes(HEADER.length);
      boolean mayBeBlank = name.startsWith("ballast") || name.endsWith(".new");
      return Arrays.equals(first, HEADER)
          || (mayBeBlank && Arrays.equals(first, new byte[first.length]));
    }
  }

  private static boolean holdsOnlyDirectories(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.allMatch(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Deletes the leftovers and syncs, so that no power cut brings them back beside a new identity.
  static void deleteIn(Path root) throws IOException {
    for (Path child : DirectoryTrees.children(root)) {
      if (includes(child)) {
        LOG.log(
            Level.WARNING,
            "the data directory was emptied while a node ran, so its data is gone; deleting {0}, which that node left behind",
            child);
        DirectoryTrees.delete(child);
      }
    }
    DirectoryTrees.force(root);
  }
}
