package io.ringhold.server.disk;

import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/// Reads and writes small text files that end with `crc32c=` and the checksum of all lines before.
/// A write is atomic, survives a power cut, and also completes on an interrupted thread.
public final class ChecksummedFile {
  private static final String CHECKSUM = "crc32c=";
  private static final FileSystem DISK = new DiskFileSystem();

  private ChecksummedFile() {}

  public static void write(Path file, List<String> lines) throws IOException {
    String text = String.join("\n", lines) + "\n";
    byte[] bytes = (text + CHECKSUM + checksum(text) + "\n").getBytes(StandardCharsets.UTF_8);
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    DISK.delete(temporary);
    try (AppendFile written = DISK.create(temporary)) {
      written.write(bytes);
      written.sync();
    }
    DISK.rename(temporary, file);
    DISK.syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  /// Returns the file's lines without the checksum line. Throws if that is missing or wrong.
  public static List<String> read(Path file) throws IOException, StartRefused {
    // Malformed UTF-8 needs no check of its own: it decodes to text with another checksum.
    String all = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    int end = all.lastIndexOf(CHECKSUM);
    if (end < 0 || !all.substring(end).equals(CHECKSUM + checksum(all.substring(0, end)) + "\n")) {
      throw new StartRefused(
          "%s is damaged (its checksum is wrong); the node does not start on it. Restore the file, or replace the node"
              .formatted(file));
    }
    return all.substring(0, end).lines().toList();
  }

  /// Like [#read(Path)], but throws unless there are `linesMin` lines or more, `header` first.
  public static List<String> read(Path file, String header, int linesMin)
      throws IOException, StartRefused {
    List<String> lines = read(file);
    if (lines.size() < linesMin || !lines.getFirst().equals(header)) {
      throw new StartRefused(
          "%s was written by another version of Ringhold; start that version".formatted(file));
    }
    return lines;
  }

  /// Returns the value of a line `name=value`.
  public static String value(String line) {
    return line.substring(line.indexOf('=') + 1);
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }
}
