package io.ringhold.cli.records;

import io.ringhold.api.text.Encoding;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes an input file strictly. No character is ever replaced: all text before an invalid byte
/// is delivered, and then a failure names its line.
public final class InputText extends Reader {
  /// The size limit of a record. It protects the memory from a file without line ends, or with a
  /// quote that is never closed.
  private static final int RECORD_CHARS_MAX = 16 << 20;

  private static final int BUFFER_SIZE = 1 << 16;

  private final InputFile file;
  private final CharsetDecoder decoder;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private long decodedLine = 1;
  private long recordChars;
  private char lastRead = '\n';
  private boolean isAtEnd;

  /// The start of a text, up to the last line end within its first 64 Ki characters.
  ///
  /// @param isCut whether more text may follow
  public record Head(String text, boolean isCut) {}

  /// @param charset the file's encoding, or null to detect it. A byte order mark overrides it
  public InputText(InputFile file, @Nullable Charset charset) throws MalformedException {
    this.file = file;
    byte[] head = file.read(Encoding.HEAD_BYTES);
    refuseBinary(head);
    Encoding found = Encoding.of(head);
    decoder = (charset == null || found.markBytes() > 0 ? found.charset() : charset).newDecoder();
    bytes.put(head).flip().position(found.markBytes());
  }

  private static void refuseBinary(byte[] head) throws MalformedException {
    if (List.of("504b0304", "d0cf11e0").contains(HexFormat.of().formatHex(head))) {
      throw new MalformedException(
          "it is a workbook or a zip archive, not text; save it as CSV, or unpack it");
    }
  }

  /// Whether the text begins with `{` or `[`, or is blank. It waits for no more input than needed.
  public boolean beginsLikeJson() {
    String head = "";
    while (head.isEmpty() && decode()) {
      head = chars.toString().stripLeading();
    }
    return head.isEmpty() || head.startsWith("{") || head.startsWith("[");
  }

  /// Returns the start of the text without consuming it.
  public Head head() {
    while (decode()) {
      // until the buffer is full
    }
    String text = chars.toString();
    // The last place stays free if the next character needs two.
    boolean isCut = text.length() >= BUFFER_SIZE - 1;
    int end = isCut ? Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1 : text.length();
    return new Head(text.substring(0, end), isCut);
  }

  /// Whether all text has been read, and its last line has no line end.
  public boolean hasEndedWithinLine() {
    return isAtEnd && lastRead != '\n' && lastRead != '\r';
  }

  /// Whether the text that was decoded last has the line with which a failed export ends.
  public boolean showsFailedExport() {
    return new String(chars.array()).lines().anyMatch(RecordForm.INCOMPLETE::equals);
  }

  /// Marks the start of a record, from which its size limit counts.
  public void beginRecord() {
    recordChars = 0;
  }

  @Override
  public int read(char[] to, int offset, int length) {
    if (recordChars > RECORD_CHARS_MAX) {
      throw file.malformed(
          decodedLine,
          "a record is longer than 16 MiB, and a value can have at most 1 MiB; look for a quote or bracket before this place that is never closed");
    }
    if (!chars.hasRemaining() && !decode()) {
      isAtEnd = true;
      return -1;
    }
    int count = Math.min(length, chars.remaining());
    chars.get(to, offset, count);
    recordChars += count;
    lastRead = count > 0 ? to[offset + count - 1] : lastRead;
    return count;
  }

  /// Decodes more of the file, and returns whether that gave any characters.
  private boolean decode() {
    int before = chars.compact().position();
    CoderResult result = decoder.decode(bytes, chars, false);
    while (result.isUnderflow() && chars.position() == before && file.refill(bytes, decodedLine)) {
      result = decoder.decode(bytes, chars, false);
    }
    int after = chars.flip().limit();
    if (after == before && !result.isOverflow() && bytes.hasRemaining()) {
      throw file.malformed(
          decodedLine,
          "not %s (byte 0x%02x); save the file as UTF-8, or name its encoding, such as --encoding windows-1252"
              .formatted(decoder.charset(), bytes.get()));
    }
    char[] decoded = chars.array();
    for (int i = before; i < after; i++) {
      decodedLine += decoded[i] == '\n' ? 1 : 0;
    }
    return after > before;
  }

  /// Does nothing, because the code that opened the file closes it.
  @Override
  public void close() {}
}
