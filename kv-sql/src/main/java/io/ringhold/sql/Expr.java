package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// An expression. [Row] computes it.
sealed interface Expr {
  Expr TRUE = new Constant(Value.of(true));

  record Constant(Value value) implements Expr {}

  enum Column implements Expr {
    KEY,
    /// The key as bytes, also if it is an integer.
    KEY_BYTES,
    VALUE,
    VERSION,
    EXPIRES_AT
  }

  /// A member of the JSON value; `address.city` is a path of two names.
  record Member(List<String> path) implements Expr {}

  record Binary(Operator operator, Expr left, Expr right) implements Expr {}

  /// @param escape one character, or empty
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
    JSON
  }
}
