package io.ringhold.server.access;

/// A user's rate limits, which each node enforces separately. 0 means no limit.
///
/// @param operationsPerSecond gets, puts and deletes, also those in batches, and the pages of scans
/// @param bytesPerSecond the size of the keys and values that are written and read
public record Quota(long operationsPerSecond, long bytesPerSecond) {
  public static final Quota NONE = new Quota(0, 0);
}
