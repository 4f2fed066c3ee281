package io.ringhold.sql;

import static java.math.RoundingMode.DOWN;
import static java.math.RoundingMode.HALF_EVEN;

import java.math.BigDecimal;
import java.math.MathContext;

/// Does SQL arithmetic in decimal. Integers, sums and remainders are exact or refused. Products and
/// quotients of fractions are rounded, or they would grow with each `SET x = x * 0.9`.
final class Arithmetic {
  /// The most characters of a number, because JSON with a longer one could not be read again.
  private static final int CHARACTERS_MAX = 1_000;

  private static final MathContext PRODUCT = new MathContext(100, HALF_EVEN);

  /// The most trailing zeros that are written out, as in `1000.0`, instead of using an exponent.
  private static final int PLAIN_ZEROS_MAX = 20;

  private Arithmetic() {}

  static Value plus(Value a, Value b) {
    return result(sum(number(a), number(b)), a, b);
  }

  static Value minus(Value a, Value b) {
    return result(sum(number(a), number(b).negate()), a, b);
  }

  static Value times(Value a, Value b) {
    MathContext digits = areIntegers(a, b) ? MathContext.UNLIMITED : PRODUCT;
    return result(number(a).multiply(number(b), digits), a, b);
  }

  static Value divide(Value a, Value b) {
    BigDecimal x = number(a);
    BigDecimal y = number(b);
    if (y.signum() == 0) {
      return new Value.Null();
    }
    if (areIntegers(a, b)) {
      return result(x.divide(y, 0, DOWN), a, b);
    }
    BigDecimal quotient = x.divide(y, PRODUCT);
    boolean isExact = quotient.multiply(y).compareTo(x) == 0;
    return result(isExact ? quotient : quotient.round(MathContext.DECIMAL128), a, b);
  }

  static Value remainder(Value a, Value b) {
    BigDecimal x = number(a);
    BigDecimal y = number(b);
    if (y.signum() == 0) {
      return new Value.Null();
    }
    if (x.signum() == 0) {
      return result(BigDecimal.ZERO, a, b);
    }
    requireNear(x, y);
    return result(x.remainder(y), a, b);
  }

  private static BigDecimal sum(BigDecimal x, BigDecimal y) {
    if (x.signum() == 0 || y.signum() == 0) {
      return x.signum() == 0 ? y : x;
    }
    requireNear(x, y);
    return x.add(y);
  }

  /// Throws if a result would be too long to compute: `1e999999999 + 1` has a billion digits.
  private static void requireNear(BigDecimal x, BigDecimal y) {
    long beforePoint = Math.max((long) x.precision() - x.scale(), (long) y.precision() - y.scale());
    if (beforePoint + Math.max(x.scale(), y.scale()) > CHARACTERS_MAX) {
      throw tooLong();
    }
  }

  private static Value result(BigDecimal number, Value a, Value b) {
    if (areIntegers(a, b)) {
      return Value.ofNumber(requireShort(number.toPlainString()));
    }
    BigDecimal fraction = number.stripTrailingZeros();
    boolean needsPoint = fraction.scale() <= 0 && fraction.scale() >= -PLAIN_ZEROS_MAX;
    return Value.ofNumber(requireShort((needsPoint ? fraction.setScale(1) : fraction).toString()));
  }

  private static boolean areIntegers(Value a, Value b) {
    return isInteger(a) && isInteger(b);
  }

  private static boolean isInteger(Value value) {
    return !(value instanceof Value.Decimal(var text))
        || text.chars().allMatch(c -> c == '-' || Character.isDigit(c));
  }

  private static BigDecimal number(Value value) {
    if (value.number() instanceof BigDecimal number) {
      return number;
    }
    throw SqlException.invalid(
        "arithmetic needs numbers, and found a text. The column value is always a text: write JSON(value) + 1, or count with kv increment. To skip such rows, begin WHERE with a condition like TYPE(size) = 'number'");
  }

  static String requireShort(String number) {
    if (number.length() > CHARACTERS_MAX) {
      throw tooLong();
    }
    return number;
  }

  static SqlException tooLong() {
    return SqlException.limit(
        "a number has more than %d characters, or an exponent beyond 2 billion, and is not rounded. Leave such rows out by their keys, or compute in your program"
            .formatted(CHARACTERS_MAX));
  }
}
