package io.ringhold.verify.compatibility;

import io.ringhold.client.KvClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// The class files of the libraries for applications, by their names in a jar.
final class ClientClasses {
  private ClientClasses() {}

  static SortedMap<String, byte[]> onClassPath() throws IOException, URISyntaxException {
    Path source =
        Path.of(KvClient.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(source)) {
      return under(source, "client");
    }
    try (var jar = FileSystems.newFileSystem(source)) {
      return under(jar.getPath("/"), "client");
    }
  }

  /// They are read as files, because loading them would need Testcontainers.
  static SortedMap<String, byte[]> ofTesting(Path checkout) throws IOException {
    return under(checkout.resolve("kv-testing/target/classes"), "testing");
  }

  private static SortedMap<String, byte[]> under(Path root, String library) throws IOException {
    SortedMap<String, byte[]> classes = new TreeMap<>();
    try (var files = Files.walk(root.resolve("io/ringhold/" + library))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        classes.put(root.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return classes;
  }

  /// The same classes make the same bytes.
  static byte[] jar(SortedMap<String, byte[]> classes) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var jar = new ZipOutputStream(bytes)) {
      for (var file : classes.entrySet()) {
        var entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
        jar.putNextEntry(entry);
        jar.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
