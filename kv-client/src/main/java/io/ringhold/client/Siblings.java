package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/// The values of a key in an AVAILABLE keyspace, with their causal context.
///
/// @param values the concurrent values, or the elements of a set, or the count of a counter in
///   decimal digits; none if the key does not exist
/// @param context give it to the next write of this key, which then supersedes these values
public record Siblings(List<byte[]> values, String context) {
  /// The value of a counter; 0 if it was never incremented.
  public long count() {
    return values.isEmpty() ? 0 : Long.parseLong(new String(values.get(0), UTF_8));
  }
}
