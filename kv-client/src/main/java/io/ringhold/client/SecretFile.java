package io.ringhold.client;

import io.ringhold.api.text.Encoding;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads a password or token from a UTF-8 or UTF-16 file, without surrounding whitespace.
final class SecretFile {
  private static final int BYTES_MAX = 1 << 16;

  private SecretFile() {}

  /// @param secret the word for the content in error messages, such as `password` or `token`
  /// @throws IOException with a message that names the file and the cause
  static String read(Path file, String secret) throws IOException {
    byte[] bytes = head(file);
    if (bytes.length > BYTES_MAX) {
      throw new IOException(file + " has more than 64 KiB; give a file with only the " + secret);
    }
    try {
      return Encoding.text(bytes).strip();
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not UTF-8 or UTF-16; save the file as UTF-8", e);
    }
  }

  private static byte[] head(Path file) throws IOException {
    try (var in = Files.newInputStream(file)) {
      return in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    } catch (AccessDeniedException e) {
      throw new IOException(file + ": permission denied", e);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }
}
