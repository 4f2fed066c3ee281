package io.ringhold.cli.options;

import io.ringhold.client.Receipt;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/// Parses and formats the durations, counts and receipts in command-line arguments.
public final class Arguments {
  private static final Pattern AFTER_A_UNIT = Pattern.compile("(?<=[a-zA-Z])\\h*(?=\\d)");
  private static final Duration DURATION_MAX = Duration.ofDays(999_999_999);

  /// Matches ambiguous durations: `1M` may mean a month, `1.000` a thousand, and ten digits a time
  /// since 1970.
  private static final Pattern AMBIGUOUS =
      Pattern.compile("[\\d.]+\\h*M|[1-9]\\d*\\.\\d{3}|\\d{10,}");

  private static final Pattern RECEIPT = Pattern.compile("(\\d{1,5}):(\\d{1,18}):(\\d{1,18})");
  private static final Path RAW = Path.of("/proc/self/cmdline");

  private Arguments() {}

  /// Parses a duration such as `90` (seconds), `500ms`, `1.5h`, `1h30m` or `2 weeks`.
  public static Duration duration(String text) {
    if (AMBIGUOUS.matcher(text.strip()).matches()) {
      throw new TypeConversionException(
          "'" + text + "' can be read in two ways; give it a unit such as s, min or d");
    }
    String[] parts = AFTER_A_UNIT.split(text, -1);
    Duration sum = Duration.ZERO;
    for (String part : parts) {
      sum =
          sum.plusMillis(
              Amount.of(part)
                  .filter(amount -> parts.length == 1 || !amount.unit().isEmpty())
                  .flatMap(amount -> amount.times(millisOf(amount.unit())))
                  .orElseThrow(() -> noDuration(text)));
    }
    if (sum.isZero() || sum.compareTo(DURATION_MAX) > 0) {
      throw noDuration(text);
    }
    return sum;
  }

  private static long millisOf(String unit) {
    return switch (unit) {
      case "ms", "msec", "millisecond", "milliseconds" -> 1;
      case "", "s", "sec", "secs", "second", "seconds" -> 1000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 604_800_000;
      default -> 0;
    };
  }

  private static TypeConversionException noDuration(String text) {
    return new TypeConversionException(
        "'" + text + "' is not a duration above 0, such as 500ms, 10s, 1h30m, 1.5h, 4d or 2w");
  }

  /// Parses a count such as `-5`, `1,000`, `1_000`, `10k` or `2.5M`.
  public static long count(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException _) {
      long sign = text.startsWith("-") ? -1 : 1;
      var factors = Map.of("", 1L, "k", 1000L, "m", 1_000_000L);
      return sign
          * Amount.of(text.replaceFirst("^[-+]", ""))
              .flatMap(amount -> amount.times(factors.getOrDefault(amount.unit(), 0L)))
              .orElseThrow(() ->
                  new TypeConversionException(
                      "'"
                          + text
                          + "' is not a whole number of 64 bits, such as 1000, 1,000 or 10k"));
    }
  }

  public static int smallCount(String text) {
    long count = count(text);
    if (count != (int) count) {
      throw new TypeConversionException("'" + text + "' is too large");
    }
    return (int) count;
  }

  public static Receipt receipt(String text) {
    Matcher matcher = RECEIPT.matcher(text);
    if (!matcher.matches()) {
      throw new TypeConversionException(
          "'" + text + "' is not a receipt SHARD:TERM:INDEX, such as 3:2:40; writes print them");
    }
    return new Receipt(
        Integer.parseInt(matcher.group(1)),
        Long.parseLong(matcher.group(2)),
        Long.parseLong(matcher.group(3)));
  }

  /// Formats a duration so that [#duration] can parse it, such as `2d1h29m58.2s`.
  public static String text(Duration duration) {
    long days = duration.toDays();
    String rest = duration.minusDays(days).toString().replace("PT", "").toLowerCase(Locale.ROOT);
    return days == 0 ? rest : days + "d" + rest;
  }

  public static String text(Receipt receipt) {
    return receipt.shard() + ":" + receipt.term() + ":" + receipt.index();
  }

  public static Json.Struct json(Receipt receipt) {
    return Json.object()
        .with("shard", receipt.shard())
        .with("term", receipt.term())
        .with("index", receipt.index());
  }

  /// Returns an error message if an argument is not UTF-8. Java has already replaced undecodable
  /// bytes by U+FFFD, so two different keys could become the same one. A U+FFFD that the user has
  /// typed is accepted only if the raw command line can be read, as on Linux.
  public static Optional<String> notUtf8(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      String argument = arguments[i];
      boolean suspicious =
          argument.chars().anyMatch(c -> c == 0xfffd || Character.isSurrogate((char) c));
      if (suspicious && !rawArgumentsAreUtf8()) {
        return Optional.of(
            "argument %d is not valid UTF-8; give such keys and values as key_base64 and value_base64 in a file for batch or load"
                .formatted(i + 1));
      }
    }
    return Optional.empty();
  }

  private static boolean rawArgumentsAreUtf8() {
    try {
      return Utf8.text(Files.readAllBytes(RAW)) != null;
    } catch (IOException e) {
      return false; // not Linux: better to refuse a character that nobody types than to store a
      // wrong key
    }
  }
}
