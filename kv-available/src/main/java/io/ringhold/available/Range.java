package io.ringhold.available;

import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The keys from `from` up to, but without, `to`.
///
/// @param to null for no end
/// @param reverse the last key comes first
public record Range(Blob from, @Nullable Blob to, boolean reverse) {
  static final Range ALL = new Range(Blob.EMPTY, null, false);

  /// What is left of it when a key comes next.
  public Range startingAt(Blob next) {
    return reverse
        ? new Range(from, Blob.wrap(Arrays.copyOf(next.array(), next.length() + 1)), true)
        : new Range(next, to, false);
  }

  Comparator<Blob> order() {
    return reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
  }
}
