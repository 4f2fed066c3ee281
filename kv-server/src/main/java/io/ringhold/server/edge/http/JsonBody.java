package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.text.Encoding;
import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/// Converts a JSON request body to plain UTF-8. Editors and shells may add a BOM or use UTF-16.
final class JsonBody {
  private static final Bytes MARK = Bytes.utf8("\ufeff");
  private static final Bytes GZIP = Bytes.wrap(new byte[] {0x1f, (byte) 0x8b});

  private JsonBody() {}

  static Bytes inUtf8(Bytes body) {
    if (body.length() == 0) {
      throw HttpErrors.invalidJson("the body is empty, and must be JSON");
    }
    if (body.startsWith(GZIP)) {
      throw HttpErrors.invalidJson("the body is compressed with gzip. Send the JSON unpacked");
    }
    Charset charset = Encoding.of(body.array()).charset();
    Bytes text = charset.equals(UTF_8) && body.text() != null ? body : converted(body, charset);
    return text.startsWith(MARK) ? text.slice(MARK.length(), text.length()) : text;
  }

  private static Bytes converted(Bytes body, Charset charset) {
    ByteBuffer bytes = ByteBuffer.wrap(body.array());
    try {
      return Bytes.utf8(charset.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException _) {
      throw HttpErrors.invalidJson(
          "the body is not %s at byte %d. Save it as UTF-8, not as Windows-1252 or Latin-1"
              .formatted(charset, bytes.position() + 1));
    }
  }
}
