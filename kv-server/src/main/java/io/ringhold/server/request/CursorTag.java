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
  /// Separates a cursor from its tag. No cursor contains it, and a URL can have it unescaped.
  private static final char SEPARATOR = '~';

  /// Appends a checksum of the cluster id, unless the cursor is empty or a node is too old for it.
  public String addTo(String cursor) {
    return isUnderstood && !cursor.isEmpty() ? cursor + tag() : cursor;
  }

  /// Strips the tag from a cursor, and fails if it is another cluster's. A cursor without a tag
  /// (from an older node) is returned as it is. So is one with a damaged tag, which fails later.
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
