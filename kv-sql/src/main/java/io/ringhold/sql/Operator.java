package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operators with two operands, except AND and OR.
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
  CONCAT("||"),
  LIKE("LIKE");

  private static final int PATTERN_BYTES_MAX = 256;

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

  Value apply(Value a, Value b) {
    if (a instanceof Value.Null || b instanceof Value.Null) {
      return new Value.Null();
    }
    return switch (this) {
      case EQUAL -> Value.of(Value.compare(a, b) == 0);
      case UNEQUAL -> Value.of(Value.compare(a, b) != 0);
      case LESS -> ordered(a, b, order -> order < 0);
      case AT_MOST -> ordered(a, b, order -> order <= 0);
      case GREATER -> ordered(a, b, order -> order > 0);
      case AT_LEAST -> ordered(a, b, order -> order >= 0);
      case PLUS -> compute(a, b, Arithmetic::plus);
      case MINUS -> compute(a, b, Arithmetic::minus);
      case TIMES -> compute(a, b, Arithmetic::times);
      case DIVIDE -> compute(a, b, Arithmetic::divide);
      case REMAINDER -> compute(a, b, Arithmetic::remainder);
      case CONCAT -> new Value.Text(Budget.requireSmall(a.bytes().concat(b.bytes())));
      case LIKE -> Value.of(matches(a.bytes(), b.bytes()));
    };
  }

  /// A text is neither less nor greater than a number. Otherwise `DELETE ... WHERE age < '18'`
  /// would delete everybody.
  private static Value ordered(Value a, Value b, IntPredicate holds) {
    return a.isNumber() == b.isNumber()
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

  /// No regular expression: some patterns would make it run for hours.
  private static boolean matches(Bytes text, Bytes pattern) {
    if (pattern.length() > PATTERN_BYTES_MAX) {
      throw SqlException.limit(
          "a pattern of LIKE can have at most %d bytes".formatted(PATTERN_BYTES_MAX));
    }
    int inPattern = 0;
    int afterPercent = -1;
    int triedFrom = 0;
    for (int inText = 0; inText < text.length(); ) {
      int wanted = inPattern < pattern.length() ? pattern.at(inPattern) : -1;
      if (wanted == '%') {
        afterPercent = ++inPattern;
        triedFrom = inText;
      } else if (wanted == '_' || wanted == text.at(inText)) {
        inText = wanted == '_' ? nextCharacter(text, inText) : inText + 1;
        inPattern++;
      } else if (afterPercent >= 0) {
        triedFrom = nextCharacter(text, triedFrom);
        inText = triedFrom;
        inPattern = afterPercent;
      } else {
        return false;
      }
    }
    return IntStream.range(inPattern, pattern.length()).allMatch(i -> pattern.at(i) == '%');
  }

  private static int nextCharacter(Bytes utf8, int at) {
    int next = at + 1;
    while (next < utf8.length() && (utf8.at(next) & 0xc0) == 0x80) {
      next++;
    }
    return next;
  }
}
