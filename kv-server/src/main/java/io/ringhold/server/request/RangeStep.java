package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// One bounded part of the work on a range.
///
/// @param keys that it has counted or deleted
/// @param resume the start of what is left; null when the range is complete
/// @param snapshot as in [Scan.Page]
public record RangeStep(long keys, @Nullable Bytes resume, String snapshot) {
  public RangeStep(long keys, @Nullable Bytes resume) {
    this(keys, resume, "");
  }
}
