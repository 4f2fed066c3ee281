package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.entry.Span;

/// Which way a scan goes.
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
