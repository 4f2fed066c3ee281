package io.ringhold.api.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

/// How a text file is encoded, as far as its first bytes tell.
///
/// @param markBytes the length of its byte order mark; 0 if it has none
public record Encoding(Charset charset, int markBytes) {
  public static final int HEAD_BYTES = 4;

  private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
  private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

  public static Encoding of(byte[] head) {
    // The mark of UTF-32LE begins with that of UTF-16LE.
    for (Charset charset : List.of(UTF_8, UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)) {
      byte[] mark = "\ufeff".getBytes(charset);
      if (Arrays.equals(mark, 0, mark.length, head, 0, Math.min(mark.length, head.length))) {
        return new Encoding(charset, mark.length);
      }
    }
    if (head.length >= 4 && head[1] == 0 && head[2] == 0 && (head[0] == 0) != (head[3] == 0)) {
      return new Encoding(head[0] == 0 ? UTF_32BE : UTF_32LE, 0);
    }
    // In UTF-16, half of an ASCII character is a zero, which no text in UTF-8 begins with.
    if (head.length >= 2 && (head[0] == 0) != (head[1] == 0)) {
      return new Encoding(head[0] == 0 ? UTF_16BE : UTF_16LE, 0);
    }
    return new Encoding(UTF_8, 0);
  }

  /// Decodes a whole file, without its byte order mark.
  public static String text(byte[] file) throws CharacterCodingException {
    Encoding encoding = of(file);
    ByteBuffer content = ByteBuffer.wrap(file).position(encoding.markBytes);
    return encoding.charset.newDecoder().decode(content).toString();
  }
}
