package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.ring.KeyHash;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;

/// Builds, parses and hashes storage keys: the 4-byte keyspace id followed by the user's key.
public final class StorageKeys {
  /// The prefix of the keys of a shard's [ChangeHistory]. No keyspace has this id.
  static final Bytes HISTORY = prefix(-1);

  /// The prefix of the keys of a shard's [InternalRows].
  static final Bytes TRANSACTIONS = prefix(-2);

  /// The range of all keyspaces' keys, without the [InternalRows] and the history.
  public static final KeyRange DATA = new KeyRange(Bytes.EMPTY, TRANSACTIONS);

  private StorageKeys() {}

  public static Bytes prefix(int keyspace) {
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(keyspace).array());
  }

  static int keyspace(Bytes storageKey) {
    return ByteBuffer.wrap(storageKey.array()).getInt();
  }

  public static Bytes userKey(Bytes storageKey) {
    return storageKey.slice(Integer.BYTES, storageKey.length());
  }

  /// Returns the key's position on the ring, which does not depend on its keyspace.
  public static long hash(Bytes storageKey) {
    return KeyHash.of(userKey(storageKey).array());
  }

  /// Whether all keys of a range have the same `{tag}`, and so the same place on the ring.
  public static boolean shareTag(KeyRange range) {
    return range.from().length() > Integer.BYTES
        && range.to() instanceof Bytes to
        && to.startsWith(range.from().slice(0, Integer.BYTES))
        && KeyHash.shareTag(userKey(range.from()).array(), userKey(to).array());
  }

  /// Returns the hash that all keys of a range have, if it is one key or lies within one `{tag}`.
  public static OptionalLong commonHash(KeyRange range) {
    boolean isOneKey =
        range.from().length() > Integer.BYTES && Objects.equals(range.from().next(), range.to());
    return isOneKey || shareTag(range) ? OptionalLong.of(hash(range.from())) : OptionalLong.empty();
  }

  /// Whether a key lies in a part of the ring.
  public static boolean isIn(Arc arc, Bytes storageKey) {
    return arc.equals(Arc.ALL) || arc.contains(hash(storageKey));
  }
}
