package io.ringhold.cli.backup;

import io.ringhold.backup.Interval;
import io.ringhold.cli.options.Arguments;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/// Parses the times in the options of `kv backup`. A time that could mean two instants is refused.
///
/// @param now what all relative times of one command count from
/// @param zone that of this machine, only for the examples in refusals
/// @param notes is told the instant of each time that was not given in UTC
record Times(Instant now, ZoneId zone, Consumer<String> notes) {
  static final String FORMS = "'10m ago', 2026-12-17T07:00:00Z or '2026-12-17 08:00+01:00'";

  private static final Pattern AGO = Pattern.compile("(?i)(?:(an?)\\h+)?(.+?)\\h*ago");
  private static final String CLOCK = "(\\d{1,2}:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)";
  private static final Pattern DATE_TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[Tt]|\\h+)" + CLOCK + "\\h*(.*)");
  private static final Pattern OFFSET = Pattern.compile("(?i)Z|UTC|GMT|[-+]\\d\\d?(:?\\d\\d)?");

  static Times of(Console console) {
    return new Times(Instant.now(), ZoneId.systemDefault(), note -> console.say("kv: " + note));
  }

  /// Returns the instant, to the millisecond.
  Instant instant(String text) {
    String given = text.strip();
    Instant meant;
    try {
      meant = Instant.ofEpochMilli(Instant.parse(given).toEpochMilli());
      if (given.endsWith("Z")) {
        return meant;
      }
    } catch (DateTimeException | ArithmeticException _) {
      meant = parse(given).truncatedTo(ChronoUnit.MILLIS);
    }
    notes.accept("'%s' is %s".formatted(given, meant));
    return meant;
  }

  /// Parses `FROM..UNTIL`, where an empty `UNTIL` is now.
  Interval interval(String text) {
    String[] ends = text.split("\\.\\.", -1);
    if (ends.length != 2 || ends[0].isBlank()) {
      throw Failure.usage(
          "'%s' is no interval. Give FROM..UNTIL, such as '10m ago..5m ago' or a line of kv backup log, or FROM..now for all changes since"
              .formatted(text));
    }
    return interval(instant(ends[0]), instant(ends[1].isBlank() ? "now" : ends[1]));
  }

  static Interval interval(Instant from, Instant until) {
    if (from.isAfter(until)) {
      throw Failure.usage(
          "the interval would begin at %s, after its end at %s".formatted(from, until));
    }
    return new Interval(from, until);
  }

  private Instant parse(String text) {
    if (text.equalsIgnoreCase("now")) {
      return now;
    }
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      return ago(text, (ago.group(1) == null ? "" : "1 ") + ago.group(2));
    }
    Matcher dateTime = DATE_TIME.matcher(text);
    if (dateTime.matches()) {
      return dateTime(text, dateTime);
    }
    throw Failure.usage("'%s' %s. Give a time such as %s".formatted(text, lack(text), FORMS));
  }

  private Instant ago(String text, String duration) {
    if (!Character.isLetter(duration.charAt(duration.length() - 1))) {
      throw Failure.usage("'%s' has no unit, such as s, min, h or d".formatted(text));
    }
    try {
      return now.minus(Arguments.duration(duration));
    } catch (TypeConversionException e) {
      throw Failure.usage("'%s' is no time: %s".formatted(text, e.getMessage()));
    }
  }

  private Instant dateTime(String text, Matcher parts) {
    String clock = (parts.group(2).indexOf(':') == 1 ? "0" : "") + parts.group(2).replace(',', '.');
    String offset = parts.group(3);
    try {
      LocalDateTime local = LocalDateTime.parse(parts.group(1) + "T" + clock);
      if (OFFSET.matcher(offset).matches()) {
        return local.atZone(ZoneId.of(offset.toUpperCase(Locale.ROOT))).toInstant();
      }
      ZonedDateTime here = local.atZone(zone);
      throw Failure.usage(
          "'%s' %s. For UTC, write %s. %s"
              .formatted(
                  text,
                  offset.isEmpty()
                      ? "has no time zone, so it can mean different instants"
                      : "ends in '%s', which is no offset from UTC".formatted(offset),
                  local.toInstant(ZoneOffset.UTC),
                  here.getOffset().equals(ZoneOffset.UTC)
                      ? "For another zone, end it with an offset such as +01:00"
                      : "For the time of this machine, write "
                          + DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(here)));
    } catch (DateTimeException e) {
      throw Failure.usage("'%s' is no time: %s".formatted(text, e.getMessage()));
    }
  }

  private static String lack(String text) {
    if (text.matches("(?i)\\d{4}-\\d\\d-\\d\\d|today|yesterday")) {
      return "has no time of day and no time zone";
    }
    if (text.matches(CLOCK + ".*")) {
      return "has no date";
    }
    if (text.matches("[\\d.]+")) {
      return "is only a number, which may count seconds or milliseconds, from 1970 or back from now";
    }
    return text.matches("-?[\\d.]+\\h*[a-zA-Z]+") ? "lacks the word 'ago'" : "is no time";
  }
}
