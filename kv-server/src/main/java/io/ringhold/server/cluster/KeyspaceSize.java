package io.ringhold.server.cluster;

/// How much a keyspace holds, or may hold. In a quota, 0 means no limit.
///
/// @param bytes the size of keys and values as clients see them: one copy, not compressed
public record KeyspaceSize(long bytes, long keys) {
  public static final KeyspaceSize NONE = new KeyspaceSize(0, 0);

  public KeyspaceSize plus(KeyspaceSize other) {
    return new KeyspaceSize(bytes + other.bytes, keys + other.keys);
  }

  public boolean reaches(KeyspaceSize quota) {
    return (quota.bytes > 0 && bytes >= quota.bytes) || (quota.keys > 0 && keys >= quota.keys);
  }

  /// Formats this size as a quota, for example `1000 bytes or 10 keys`.
  public String asQuota() {
    return bytes == 0
        ? keys + " keys"
        : bytes + " bytes" + (keys == 0 ? "" : " or " + keys + " keys");
  }
}
