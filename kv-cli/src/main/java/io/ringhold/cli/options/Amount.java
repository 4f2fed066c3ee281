package io.ringhold.cli.options;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A number and its unit, as typed: `1.5h`, `10 GB`, `1,000`.
///
/// @param unit in lower case; empty if there is none
record Amount(BigDecimal number, String unit) {
  /// A comma groups exactly three digits, so the decimal comma of `1,5h` is refused and not
  /// misread.
  private static final Pattern FORM =
      Pattern.compile("([1-9]\\d{0,2}(?:[,_]\\d{3}){1,6}|\\d{1,19})(\\.\\d{1,9})?\\h*([a-zA-Z]*)");

  static Optional<Amount> of(String text) {
    Matcher form = FORM.matcher(text.strip());
    if (!form.matches()) {
      return Optional.empty();
    }
    String digits =
        form.group(1).replace(",", "").replace("_", "")
            + (form.group(2) == null ? "" : form.group(2));
    return Optional.of(new Amount(new BigDecimal(digits), form.group(3).toLowerCase(Locale.ROOT)));
  }

  /// Returns the number times `factor`, the size of its unit, rounded up because 0 often means "no
  /// limit". It is empty on overflow, for factor 0 (an unknown unit), and for a number with
  /// decimals and factor 1, because `1.000` may mean a thousand.
  Optional<Long> times(long factor) {
    var product =
        number.multiply(BigDecimal.valueOf(factor)).setScale(0, RoundingMode.UP).toBigInteger();
    return factor == 0 || (factor == 1 && number.scale() > 0) || product.bitLength() >= Long.SIZE
        ? Optional.empty()
        : Optional.of(product.longValue());
  }
}
