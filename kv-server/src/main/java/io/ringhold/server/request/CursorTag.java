package io.ringhold.server.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.server.failure.Errors;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/// Ends each cursor with a checksum of the cluster's id, so that a range or a statement that has
/// begun in one cluster does not go on in another.
///
/// @param isUnderstood whether all nodes can read a cursor with a tag
public record CursorTag(String clusterId, boolean isUnderstood) {
  /// No cursor contains this character, and a URL can have it unescaped.
  private static final char SEPARATOR = '~';

  /// An empty cursor stays empty, because it says that nothing is left.
  public String addTo(String cursor) {
    return isUnderstood && !cursor.isEmpty() ? cursor + tag() : cursor;
  }

  /// Fails for the cursor of another cluster. The cursor of an older node has no tag, and passes.
  /// So does one with a damaged tag, which its reader then refuses as damaged.
  public String removeFrom(String cursor) {
    String tag = tag();
    int start = cursor.length() - tag.length();
    if (start <= 0 || cursor.charAt(start) != SEPARATOR) {
      return cursor;
    }
    if (!cursor.endsWith(tag)) {
      throw Errors.cursorOfOtherCluster(clusterId);
    }
    return cursor.substring(0, start);
  }

  private String tag() {
    var checksum = new CRC32C();
    checksum.update(clusterId.getBytes(UTF_8));
    return SEPARATOR + HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
