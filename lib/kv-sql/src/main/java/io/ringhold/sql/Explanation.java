package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Builds the output of EXPLAIN: what an SQL statement would read and write.
final class Explanation {
  private static final String ATOMIC =
      "all or nothing up to 1,000 rows and 3 MiB, otherwise row by row with a notice";

  private Explanation() {}

  static List<String> of(Statement statement) {
    return switch (statement) {
      case Statement.Explain(var inner) -> of(inner);
      case Statement.Select select ->
          steps(
              select.where(),
              select.streams()
                  ? "return the matching rows as they are read"
                      + (select.isReverse() ? ", last key first" : "")
                  : "read all of that, and %s the matching rows in memory"
                      .formatted(select.grouping() == null ? "sort" : "group"));
      case Statement.Insert insert ->
          List.of(
              "%s; %s"
                  .formatted(
                      insert.replaces() ? "put each key" : "put each key if it is absent", ATOMIC));
      case Statement.Update update -> steps(update.where(), "update the matching rows; " + ATOMIC);
      case Statement.Delete delete -> steps(delete.where(), "delete the matching rows; " + ATOMIC);
    };
  }

  private static List<String> steps(Expr where, String last) {
    return Stream.concat(KeyRanges.of(where).stream().map(Explanation::read), Stream.of(last))
        .toList();
  }

  private static String read(KeyRange range) {
    if (KeyRanges.isOneKey(range)) {
      return "get key " + literal(range.from());
    }
    var bounds = new StringJoiner(" and ", "scan ", "").setEmptyValue("scan the whole keyspace");
    if (range.from().length() > 0) {
      bounds.add(bound(range.from(), ">=", ">"));
    }
    if (range.to() instanceof Bytes to) {
      bounds.add(bound(to, "<", "<="));
    }
    return bounds.toString();
  }

  /// Formats a range bound as `key OP literal`, where OP is normally `at`. If a non-integer key
  /// ends in a zero byte, that is dropped and OP is `after`, so `>= 'a\0'` is shown as `> 'a'`.
  private static String bound(Bytes key, String at, String after) {
    int last = key.length() - 1;
    return key.at(last) == 0 && !(Value.ofKey(key) instanceof Value.Int)
        ? "key %s %s".formatted(after, literal(key.slice(0, last)))
        : "key %s %s".formatted(at, literal(key));
  }

  static String literal(Bytes key) {
    if (Value.ofKey(key) instanceof Value.Int(var number)) {
      return Long.toString(number);
    }
    return key.text() instanceof String text
        ? "'" + text.replace("'", "''") + "'"
        : "x'" + HexFormat.of().formatHex(key.array()) + "'";
  }
}
