package io.ringhold.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The empty file that `kv-server init` puts into a data directory. It permits the node to found a
/// cluster, once: the node deletes it before it serves, so it is gone when the data is.
public final class InitFile {
  private static final String NAME = "init";

  private InitFile() {}

  public static void create(Path root) throws IOException {
    Files.write(Files.createDirectories(root).resolve(NAME), new byte[0]);
  }

  public static boolean isIn(Path root) {
    return is(root.resolve(NAME));
  }

  /// The name alone is not enough, because the file of another program would be deleted.
  static boolean is(Path file) {
    return file.endsWith(NAME) && Files.isRegularFile(file) && file.toFile().length() == 0;
  }

  /// Deletes the file for good. Without one it writes nothing, because the disk may be full.
  public static void useUp(Path root) throws IOException {
    if (isIn(root)) {
      Files.delete(root.resolve(NAME));
      DirectoryTrees.force(root);
    }
  }
}
