package io.ringhold.sql;

import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The binary operators of SQL and their evaluation, except AND, OR and LIKE.
enum Operator {
  EQUAL("="),
  UNEQUAL("<>"),
  LESS("<"),
  AT_MOST("<="),
  GREATER(">"),
  AT_LEAST(">="),
  PLUS("+"),
  MINUS("-"),
  TIMES("*"),
  DIVIDE("/"),
  REMAINDER("%"),
  CONCAT("||");

  private final String symbol;

  Operator(String symbol) {
    this.symbol = symbol;
  }

  static Optional<Operator> of(String symbol) {
    return Stream.of(values()).filter(one -> one.symbol.equals(symbol)).findFirst();
  }

  /// The same comparison with its operands exchanged; null if this is not a comparison.
  @Nullable Operator mirrored() {
    return switch (this) {
      case EQUAL, UNEQUAL -> this;
      case LESS -> GREATER;
      case AT_MOST -> AT_LEAST;
      case GREATER -> LESS;
      case AT_LEAST -> AT_MOST;
      default -> null;
    };
  }

  boolean isComparison() {
    return mirrored() != null;
  }

  Value apply(Value a, Value b) {
    if (a instanceof Value.Null || b instanceof Value.Null) {
      return new Value.Null();
    }
    return switch (this) {
      case EQUAL -> compare(a, b, order -> order == 0);
      case UNEQUAL -> compare(a, b, order -> order != 0);
      case LESS -> compare(a, b, order -> order < 0);
      case AT_MOST -> compare(a, b, order -> order <= 0);
      case GREATER -> compare(a, b, order -> order > 0);
      case AT_LEAST -> compare(a, b, order -> order >= 0);
      case PLUS -> compute(a, b, Arithmetic::plus);
      case MINUS -> compute(a, b, Arithmetic::minus);
      case TIMES -> compute(a, b, Arithmetic::times);
      case DIVIDE -> compute(a, b, Arithmetic::divide);
      case REMAINDER -> compute(a, b, Arithmetic::remainder);
      case CONCAT -> new Value.Text(CallBudget.requireSmall(a.bytes().concat(b.bytes())));
    };
  }

  /// Evaluates a comparison, but gives SQL NULL if the types differ. Otherwise `DELETE ... WHERE
  /// age <> '18'` would delete every row with a numeric age, and so would `NOT age = '18'`.
  private static Value compare(Value a, Value b, IntPredicate holds) {
    return SortKey.Rank.of(a) == SortKey.Rank.of(b)
        ? Value.of(holds.test(Value.compare(a, b)))
        : new Value.Null();
  }

  private static Value compute(Value a, Value b, BinaryOperator<Value> operation) {
    try {
      return operation.apply(a, b);
    } catch (ArithmeticException _) { // the exponent has overflowed
      throw Arithmetic.tooLong();
    }
  }
}
