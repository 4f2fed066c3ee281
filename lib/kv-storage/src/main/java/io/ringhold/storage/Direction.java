package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.entry.Span;

/// Says whether a scan returns keys in ascending or descending order.
public enum Direction {
  FORWARD(Span.Way.ASCENDING),
  REVERSE(Span.Way.DESCENDING);

  private final Span.Way way;

  Direction(Span.Way way) {
    this.way = way;
  }

  Span span(KeyRange range) {
    Bytes to = range.to();
    return new Span(range.from().array(), to == null ? null : to.array(), way);
  }
}
