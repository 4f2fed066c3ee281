package io.ringhold.backup;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The object name of a change log segment. Names sort in the order in which a shipper wrote them.
///
/// @param newestAtMs no change in this segment or an earlier one is newer
/// @param completeAtMs no change in a later segment is older
record SegmentName(long newestAtMs, long number, long completeAtMs, String writer) {
  private static final Pattern FORM =
      Pattern.compile(Repository.LOG + "(\\d{15})-(\\d{10})-(\\d{15})-(\\w+)");

  static Optional<SegmentName> parse(String name) {
    Matcher parts = FORM.matcher(name);
    return parts.matches()
        ? Optional.of(
            new SegmentName(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                parts.group(4)))
        : Optional.empty();
  }

  boolean isAfter(SegmentName other) {
    return toString().compareTo(other.toString()) > 0;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s%015d-%010d-%015d-%s",
        Repository.LOG,
        newestAtMs,
        number,
        completeAtMs,
        writer);
  }
}
