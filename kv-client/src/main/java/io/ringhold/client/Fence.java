package io.ringhold.client;

/// The fencing token of a [Lease]. Its text form, `NAME:TOKEN`, can be passed to another process.
///
/// @param token higher for each later holder of the lease
public record Fence(String lease, long token) {
  /// @throws IllegalArgumentException when the text is not `NAME:TOKEN`
  public static Fence parse(String text) {
    if (!text.matches("(?s).+:\\d{1,18}")) {
      throw new IllegalArgumentException("'" + text + "' is not a fence such as jobs:17");
    }
    int colon = text.lastIndexOf(':');
    return new Fence(text.substring(0, colon), Long.parseLong(text.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return lease + ":" + token;
  }
}
