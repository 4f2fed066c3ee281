package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The syntax tree of an SQL expression. [Row] evaluates it.
sealed interface Expr {
  Expr TRUE = new Constant(Value.of(true));
  Expr VALUE_AS_JSON = new Call(Function.JSON, Column.VALUE);

  /// Returns the expression and all its subexpressions, from left to right.
  static Stream<Expr> parts(Expr whole) {
    return Stream.concat(Stream.of(whole), operands(whole).stream().flatMap(Expr::parts));
  }

  static List<Expr> operands(Expr whole) {
    return switch (whole) {
      case Binary(_, var left, var right) -> List.of(left, right);
      case Like(var text, var pattern, _) -> List.of(text, pattern);
      case Call(_, var arguments) -> arguments;
      case Constant _, Column _, Member _, OfGroup _ -> List.of();
    };
  }

  record Constant(Value value) implements Expr {}

  enum Column implements Expr {
    KEY("key"),
    /// The key column as raw bytes, even if the key is an integer.
    KEY_BYTES("key"),
    VALUE("value"),
    VERSION("version"),
    EXPIRES_AT("expires_at");

    static final List<Column> STAR = List.of(KEY, VALUE, VERSION, EXPIRES_AT);

    private final String title;

    Column(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  /// A member of the JSON value; `address.city` is a path of two names.
  record Member(List<String> path) implements Expr {
    String title() {
      return String.join(".", path);
    }

    List<String> lowerCasePath() {
      return path.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }

    /// Returns the paths of this member and of all objects around it.
    Stream<List<String>> lowerCasePrefixes() {
      List<String> whole = lowerCasePath();
      return IntStream.rangeClosed(1, whole.size()).mapToObj(length -> whole.subList(0, length));
    }
  }

  record Binary(Operator operator, Expr left, Expr right) implements Expr {}

  /// @param escape the ESCAPE character, or empty if there is none
  record Like(Expr text, Expr pattern, Bytes escape) implements Expr {}

  record Call(Function function, List<Expr> arguments) implements Expr {
    Call(Function function, Expr... arguments) {
      this(function, List.of(arguments));
    }
  }

  /// A column of a group: first come the expressions of GROUP BY, then the aggregates.
  record OfGroup(int index) implements Expr {}

  enum Function {
    AND,
    OR,
    NOT,
    IS_NULL,
    COALESCE,
    LENGTH,
    LOWER,
    UPPER,
    JSON,
    TYPE,
    OPTIONAL,
    /// The bytes of a group's key, as [Column#KEY_BYTES] gives those of a row's key.
    AS_KEY
  }
}
