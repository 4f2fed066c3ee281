package io.ringhold.cli.options;

import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Utf8;
import java.util.Arrays;
import picocli.CommandLine.Option;

/// Part of the commands that go through keys in their order: which keys.
public final class RangeOption {
  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that begin with this.")
  private String prefix = "";

  @Option(names = "--from", paramLabel = "KEY", description = "First key.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "End of the range; this key is not included.")
  private String to = "";

  /// All that the options have in common.
  public ScanRange range() {
    ScanRange prefixed = ScanRange.prefix(Utf8.bytes(prefix));
    return ScanRange.between(
        later(prefixed.from(), Utf8.bytes(from)), earlierEnd(prefixed.to(), Utf8.bytes(to)));
  }

  public boolean isAll() {
    return prefix.isEmpty() && from.isEmpty() && to.isEmpty();
  }

  public static byte[] later(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) >= 0 ? left : right;
  }

  /// Of two ends, where an empty one is open.
  private static byte[] earlierEnd(byte[] left, byte[] right) {
    if (left.length == 0 || right.length == 0) {
      return left.length == 0 ? right : left;
    }
    return Arrays.compareUnsigned(left, right) <= 0 ? left : right;
  }
}
