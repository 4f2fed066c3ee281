package io.ringhold.verify.check;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Answers prefix-maximum queries: the highest item before a position. Items may come in any order.
public final class RunningMaximum<T> {
  private final ToLongFunction<T> height;

  /// The items by position. An item is kept only if it is higher than all at lower positions.
  private final NavigableMap<Long, T> marks = new TreeMap<>();

  public RunningMaximum(ToLongFunction<T> height) {
    this.height = height;
  }

  public void mark(long place, T mark) {
    long high = height.applyAsLong(mark);
    var below = marks.floorEntry(place);
    if (below != null && height.applyAsLong(below.getValue()) >= high) {
      return;
    }
    marks.put(place, mark);
    for (var next = marks.higherEntry(place);
        next != null && height.applyAsLong(next.getValue()) <= high;
        next = marks.higherEntry(place)) {
      marks.remove(next.getKey());
    }
  }

  @Nullable T before(long place) {
    var mark = marks.lowerEntry(place);
    return mark == null ? null : mark.getValue();
  }

  public @Nullable T atOrBefore(long place) {
    var mark = marks.floorEntry(place);
    return mark == null ? null : mark.getValue();
  }
}
