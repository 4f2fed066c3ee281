package io.ringhold.client;

import io.ringhold.ring.Sharding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings and usage of a keyspace, which is a namespace of keys with its own limits.
///
/// @param keyBytesMax the size limit for a key
/// @param valueBytesMax the size limit for a value
/// @param used its size at the last count; null without a quota, and before the first count
/// @param full whether it has reached its quota, so that puts fail with `KEYSPACE_FULL`
/// @param available the settings of an AVAILABLE keyspace; null for a STRONG keyspace
public record Keyspace(
    String name,
    int id,
    int keyBytesMax,
    int valueBytesMax,
    Size quota,
    @Nullable Size used,
    boolean full,
    @Nullable Available available) {
  /// A STRONG keyspace without a quota.
  ///
  /// @deprecated use the constructor with all components
  @Deprecated
  public Keyspace(String name, int id, int keyBytesMax, int valueBytesMax) {
    this(name, id, keyBytesMax, valueBytesMax, Size.NONE, null, false, null);
  }

  /// What becomes of concurrent writes in an AVAILABLE keyspace.
  public enum Policy {
    SIBLINGS,
    LAST_WRITE_WINS_MAY_LOSE_DATA,
    COUNTER,
    ADD_WINS_SET,
    /// A policy of a newer server, which this client does not know.
    UNRECOGNIZED
  }

  /// Of N replicas, a read waits for R and a write for W. In a request, 0 means "unchanged"; for a
  /// new keyspace it means the replication of the cluster, and a majority of that.
  public record Quorums(int n, int r, int w) {}

  /// @param shards the nodes of each of its own shards, also those that a running change adds or
  ///   removes
  /// @param changing whether replicas are being added or removed
  public record Available(
      Policy policy, Quorums quorums, List<List<String>> shards, boolean changing) {
    public int shardOf(byte[] key) {
      return Sharding.equal(shards.size()).shardOf(key);
    }
  }

  /// The size of a keyspace, or its quota. In a quota, 0 means no limit.
  ///
  /// @param bytes the size of the keys and values, for one uncompressed copy
  public record Size(long bytes, long keys) {
    public static final Size NONE = new Size(0, 0);
  }

  /// The size limits for keys and values. 0 leaves a limit unchanged, or at the server's default
  /// for a new keyspace.
  public record Limits(int keyBytesMax, int valueBytesMax) {
    public static final Limits UNCHANGED = new Limits(0, 0);

    public Limits {
      if (keyBytesMax < 0 || valueBytesMax < 0) {
        throw new IllegalArgumentException("limits are 0 (unchanged) or more bytes");
      }
    }
  }
}
