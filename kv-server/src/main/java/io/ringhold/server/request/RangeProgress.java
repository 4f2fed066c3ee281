package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// The result of one bounded step of counting or deleting a key range.
///
/// @param keys the number of keys that the step has counted or deleted
/// @param resume the start of what is left; null when the range is complete
/// @param snapshot as in [PagedScan.Page]
public record RangeProgress(long keys, @Nullable Bytes resume, String snapshot) {
  public RangeProgress(long keys, @Nullable Bytes resume) {
    this(keys, resume, "");
  }
}
