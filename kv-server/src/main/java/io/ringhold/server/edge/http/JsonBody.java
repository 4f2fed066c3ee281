package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;

/// JSON as editors and shells save it: perhaps with a byte order mark, or in UTF-16.
final class JsonBody {
  private static final Bytes MARK = Bytes.utf8("\ufeff");
  private static final Bytes GZIP = Bytes.wrap(new byte[] {0x1f, (byte) 0x8b});
  private static final int HEAD_BYTES = 8;

  private JsonBody() {}

  /// The same text in UTF-8, without a mark.
  static Bytes inUtf8(Bytes body) {
    if (body.length() == 0) {
      throw Problems.invalidJson("the body is empty, and must be JSON");
    }
    if (body.startsWith(GZIP)) {
      throw Problems.invalidJson("the body is compressed with gzip. Send the JSON unpacked");
    }
    Charset charset = charset(body);
    Bytes text = charset.equals(UTF_8) && body.text() != null ? body : converted(body, charset);
    return text.startsWith(MARK) ? text.slice(MARK.length(), text.length()) : text;
  }

  /// JSON begins with ASCII, so choose the encoding whose first character is ASCII.
  private static Charset charset(Bytes body) {
    for (Charset wide : List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)) {
      String head = new String(body.array(), 0, Math.min(body.length(), HEAD_BYTES), wide);
      if (head.isEmpty() || head.charAt(0) == 0xfeff || head.charAt(0) < 0x80) {
        return wide;
      }
    }
    return UTF_8;
  }

  private static Bytes converted(Bytes body, Charset charset) {
    ByteBuffer bytes = ByteBuffer.wrap(body.array());
    try {
      return Bytes.utf8(charset.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException _) {
      throw Problems.invalidJson(
          "the body is not %s at byte %d. Save it as UTF-8, not as Windows-1252 or Latin-1"
              .formatted(charset, bytes.position() + 1));
    }
  }
}
