package io.ringhold.server.access;

/// How much a user may ask of each node. 0 means no limit.
///
/// @param operationsPerSecond gets, puts and deletes, also those in batches, and the pages of scans
/// @param bytesPerSecond of the keys and values that are written and read
public record Quota(long operationsPerSecond, long bytesPerSecond) {
  public static final Quota NONE = new Quota(0, 0);
}
