package io.ringhold.verify;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// A copy of the packaged server, with other files in the jar of kv-server.
///
/// @param app a directory like [ServerProcess#packaged]
record ServerCopy(Path app) {
  static ServerCopy in(Path app) throws IOException {
    Path packaged = ServerProcess.packaged();
    Files.createDirectories(app.getParent());
    try (Stream<Path> files = Files.walk(packaged)) {
      for (Path file : files.filter(ServerCopy::isNeeded).toList()) {
        Files.copy(file, app.resolve(packaged.relativize(file).toString()));
      }
    }
    return new ServerCopy(app);
  }

  /// The trained cache fits only the jars that it was made with.
  private static boolean isNeeded(Path file) {
    return !file.endsWith("server.aot") && !file.endsWith("classpath.args");
  }

  /// Puts all files of a directory into the jar, in the place of those with the same names.
  void put(Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(jar());
        Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.write(zip.getPath(directory.relativize(file).toString()), Files.readAllBytes(file));
      }
    }
  }

  private Path jar() throws IOException {
    try (Stream<Path> jars = Files.list(app.resolve("app"))) {
      return jars.filter(file -> file.getFileName().toString().startsWith("kv-server"))
          .findFirst()
          .orElseThrow();
    }
  }
}
