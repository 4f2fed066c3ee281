package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The pagination token of an HTTP range request: the key to resume at, and the snapshot.
///
/// @param snapshot null if the request uses none, and empty if it is still to be taken
record PageCursor(Bytes resume, @Nullable String snapshot) {
  /// Returns the next page's cursor. `snapshot` is the previous page's token, or empty for none.
  static PageCursor after(Bytes resume, String snapshot) {
    return new PageCursor(resume, snapshot.isEmpty() ? null : snapshot);
  }

  /// @param text the cursor that the client has sent; empty for the first page
  /// @param inSnapshot whether to read a snapshot, or null to do as the cursor says. All pages must
  ///   agree, or they would mix states
  static PageCursor of(String text, @Nullable Boolean inSnapshot) {
    if (text.isEmpty()) {
      return new PageCursor(Bytes.EMPTY, Boolean.TRUE.equals(inSnapshot) ? "" : null);
    }
    String[] parts = text.split("\\.", 2);
    PageCursor cursor = after(decoded(parts[0]), parts.length == 2 ? parts[1] : "");
    if (inSnapshot != null && inSnapshot != (cursor.snapshot() != null)) {
      throw HttpErrors.invalid(
          "the cursor is damaged, or from a request %s snapshot=true. Repeat the first request, and add only the cursor of the last page"
              .formatted(inSnapshot ? "without" : "with"));
    }
    return cursor;
  }

  private static Bytes decoded(String text) {
    try {
      return Bytes.wrap(Base64.getUrlDecoder().decode(text));
    } catch (IllegalArgumentException _) {
      throw HttpErrors.invalid("the cursor is damaged; send that of the last page unchanged");
    }
  }

  String text() {
    String key = Base64.getUrlEncoder().withoutPadding().encodeToString(resume.array());
    return snapshot == null ? key : key + "." + snapshot;
  }
}
