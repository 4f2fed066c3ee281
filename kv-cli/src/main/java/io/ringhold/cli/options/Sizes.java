package io.ringhold.cli.options;

import io.ringhold.tooling.console.Failure;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses byte sizes on the command line, such as `500k` or `1.5 GiB`.
public final class Sizes {
  private Sizes() {}

  /// Parses a size such as `4096`, `500k`, `1.5 GiB`, `10MB/s`. All units are powers of 1024, so
  /// that `10GB` is as much as `10G`.
  public static long bytes(String text) {
    return Amount.of(text.replaceFirst("/[sS]$", ""))
        .flatMap(amount -> amount.times(bytesOf(amount.unit())))
        .orElseThrow(() ->
            Failure.usage("'" + text + "' is not a size such as 4096, 500KiB, 1.5GiB or 10GB"));
  }

  private static long bytesOf(String unit) {
    if (unit.matches("[kmgt]i?b?")) {
      return 1024L << (10 * "kmgt".indexOf(unit.charAt(0)));
    }
    return unit.matches("b?|bytes?") ? 1 : 0;
  }

  /// Parses a size like [#bytes], for a limit that must fit an `int`.
  public static int limit(String text) {
    long bytes = bytes(text);
    if (bytes > Integer.MAX_VALUE) {
      throw Failure.usage("'" + text + "' is too large for a limit");
    }
    return (int) bytes;
  }

  /// Converts an option's value that is a whole number of bytes, or a size with a unit.
  public static final class Converter implements ITypeConverter<Long> {
    public Converter() {}

    @Override
    public Long convert(String text) {
      try {
        return text.chars().anyMatch(Character::isLetter) ? bytes(text) : Arguments.count(text);
      } catch (Failure e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
