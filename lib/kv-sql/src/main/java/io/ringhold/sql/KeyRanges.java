package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives from a WHERE condition the sorted, disjoint key ranges that a statement must read.
final class KeyRanges {
  private static final List<KeyRange> ALL = List.of(new KeyRange(Bytes.EMPTY, null));
  private static final Comparator<@Nullable Bytes> ENDS =
      Comparator.nullsLast(Comparator.<Bytes>naturalOrder());

  private KeyRanges() {}

  static List<KeyRange> of(Expr where) {
    return switch (where) {
      case Expr.Call(var function, var operands) when function == Expr.Function.AND ->
          operands.stream().map(KeyRanges::of).reduce(ALL, KeyRanges::intersection);
      case Expr.Call(var function, var operands) when function == Expr.Function.OR ->
          union(operands.stream().flatMap(one -> of(one).stream()));
      case Expr.Binary(var operator, var column, Expr.Constant(var value))
          when column == Expr.Column.KEY_BYTES
              || (column == Expr.Column.KEY && value instanceof Value.Int) ->
          of(operator, value.asKey());
      case Expr.Like(var column, Expr.Constant(var pattern), var escape)
          when column == Expr.Column.KEY_BYTES ->
          List.of(KeyRange.prefix(new LikePattern(pattern.bytes(), escape).prefix()));
      default -> ALL;
    };
  }

  private static List<KeyRange> of(Operator operator, Bytes key) {
    return switch (operator) {
      case EQUAL -> range(key, key.next());
      case LESS -> range(Bytes.EMPTY, key);
      case AT_MOST -> range(Bytes.EMPTY, key.next());
      case GREATER -> range(key.next(), null);
      case AT_LEAST -> range(key, null);
      default -> ALL;
    };
  }

  static List<KeyRange> range(Bytes from, @Nullable Bytes to) {
    return ENDS.compare(from, to) < 0 ? List.of(new KeyRange(from, to)) : List.of();
  }

  static boolean isOneKey(KeyRange range) {
    return range.from().length() > 0 && ENDS.compare(range.from().next(), range.to()) == 0;
  }

  static List<KeyRange> intersection(List<KeyRange> some, List<KeyRange> others) {
    List<KeyRange> both = new ArrayList<>();
    for (int i = 0, j = 0; i < some.size() && j < others.size(); ) {
      Bytes from = Collections.max(List.of(some.get(i).from(), others.get(j).from()));
      KeyRange endsFirst =
          ENDS.compare(some.get(i).to(), others.get(j).to()) < 0 ? some.get(i++) : others.get(j++);
      both.addAll(range(from, endsFirst.to()));
    }
    return both;
  }

  private static List<KeyRange> union(Stream<KeyRange> ranges) {
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next : ranges.sorted(Comparator.comparing(KeyRange::from)).toList()) {
      if (merged.isEmpty() || ENDS.compare(merged.getLast().to(), next.from()) < 0) {
        merged.add(next);
      } else if (ENDS.compare(merged.getLast().to(), next.to()) < 0) {
        merged.add(new KeyRange(merged.removeLast().from(), next.to()));
      }
    }
    return merged;
  }
}
