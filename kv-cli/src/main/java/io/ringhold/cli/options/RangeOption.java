package io.ringhold.cli.options;

import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Utf8;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--prefix`, `--from` and `--to` options, which select a range of keys.
public final class RangeOption {
  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that begin with this.")
  private @Nullable String prefix;

  @Option(names = "--from", paramLabel = "KEY", description = "First key.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "End of the range; this key is not included.")
  private @Nullable String to;

  /// Returns the intersection of the ranges that the options select.
  public ScanRange range() {
    ScanRange prefixed = ScanRange.prefix(bytes(prefix));
    return ScanRange.between(
        later(prefixed.from(), bytes(from)), earlierEnd(prefixed.to(), bytes(to)));
  }

  public boolean isAll() {
    return given().allMatch(String::isEmpty);
  }

  public boolean isGiven() {
    return given().findAny().isPresent();
  }

  /// Whether a bound was given as an empty text, as happens when a script's variable is unset.
  public boolean hasEmptyBound() {
    return given().anyMatch(String::isEmpty);
  }

  public boolean looksLikeAPattern() {
    return prefix != null && (prefix.endsWith("*") || prefix.endsWith("%"));
  }

  private Stream<String> given() {
    return Stream.of(prefix, from, to).filter(Objects::nonNull);
  }

  private static byte[] bytes(@Nullable String bound) {
    return Utf8.bytes(bound == null ? "" : bound);
  }

  public static byte[] later(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) >= 0 ? left : right;
  }

  /// Returns the lower of two range ends. An empty end means no limit.
  private static byte[] earlierEnd(byte[] left, byte[] right) {
    if (left.length == 0 || right.length == 0) {
      return left.length == 0 ? right : left;
    }
    return Arrays.compareUnsigned(left, right) <= 0 ? left : right;
  }
}
