package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.math.BigDecimal;
import java.util.List;

/// A value in the form in which it is compared, so that a sort parses each number and each JSON
/// value only once. NULL comes first, then numbers, texts, and JSON arrays and objects.
record SortKey(Rank rank, BigDecimal number, Bytes bytes) implements Comparable<SortKey> {
  enum Rank {
    NULL,
    NUMBER,
    TEXT,
    JSON;

    static Rank of(Value value) {
      return switch (value) {
        case Value.Null _ -> NULL;
        case Value.Bool _, Value.Int _, Value.Decimal _ -> NUMBER;
        case Value.Text _ -> TEXT;
        case Value.Json _ -> JSON;
      };
    }
  }

  private static final Bytes BOOLEAN = Bytes.utf8("boolean");

  static SortKey of(Value value) {
    if (value.number() instanceof BigDecimal number) {
      return new SortKey(Rank.NUMBER, number, Bytes.EMPTY);
    }
    return new SortKey(
        Rank.of(value),
        BigDecimal.ZERO,
        value instanceof Value.Json(var json) ? JsonOrder.encode(json) : value.bytes());
  }

  /// Returns the key of a group, which also tells `true` from 1 and `false` from 0.
  static SortKey ofGroup(Value value) {
    SortKey key = of(value);
    return value instanceof Value.Bool ? new SortKey(key.rank, key.number, BOOLEAN) : key;
  }

  static int compare(List<SortKey> some, List<SortKey> others) {
    int order = 0;
    for (int i = 0; order == 0 && i < some.size(); i++) {
      order = some.get(i).compareTo(others.get(i));
    }
    return order;
  }

  @Override
  public int compareTo(SortKey other) {
    int order = rank.compareTo(other.rank);
    order = order == 0 ? number.compareTo(other.number) : order;
    return order == 0 ? bytes.compareTo(other.bytes) : order;
  }
}
