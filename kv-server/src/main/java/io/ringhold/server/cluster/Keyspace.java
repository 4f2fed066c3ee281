package io.ringhold.server.cluster;

import io.ringhold.available.Mode;
import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.StorageKeys;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A named namespace of keys with its own limits, quota and mode. A storage key is the keyspace's
/// 4-byte id followed by the user's key; ids are never reused.
///
/// @param dropped whether it was dropped: its name is free, and its keys are still being deleted
/// @param full whether it had reached its quota at the last count, and so refuses puts
/// @param available the layout; null for a STRONG keyspace, and without shards for a dropped one
public record Keyspace(
    String name,
    int id,
    int keyBytesMax,
    int valueBytesMax,
    boolean dropped,
    KeyspaceSize quota,
    boolean full,
    @Nullable AvailableLayout available) {
  public static final String DEFAULT = "default";

  public Keyspace(String name, int id, int keyBytesMax, int valueBytesMax, boolean dropped) {
    this(name, id, keyBytesMax, valueBytesMax, dropped, KeyspaceSize.NONE, false, null);
  }

  public boolean hasQuota() {
    return !quota.equals(KeyspaceSize.NONE);
  }

  Keyspace withQuota(KeyspaceSize next, boolean isFull) {
    return new Keyspace(name, id, keyBytesMax, valueBytesMax, dropped, next, isFull, available);
  }

  /// Returns a copy with these maximum key and value sizes. An argument of 0 keeps the old maximum.
  Keyspace withLimits(int keyBytes, int valueBytes) {
    int keys = keyBytes == 0 ? keyBytesMax : keyBytes;
    int values = valueBytes == 0 ? valueBytesMax : valueBytes;
    return new Keyspace(name, id, keys, values, dropped, quota, full, available);
  }

  Keyspace asDropped() {
    var gone = new Keyspace(name, id, keyBytesMax, valueBytesMax, true);
    return available == null ? gone : gone.with(available.withShards(List.of()));
  }

  Keyspace with(AvailableLayout next) {
    return new Keyspace(name, id, keyBytesMax, valueBytesMax, dropped, quota, full, next);
  }

  public Mode mode() {
    return available == null ? Mode.STRONG : Mode.AVAILABLE;
  }

  /// Returns why the keyspace's mode refuses an operation and what to do, or empty if it allows it.
  public Optional<String> refusal(OperationContract verb) {
    return verb.refusal(mode())
        .map(refusal ->
            "keyspace %s is %s, so it has no %s: %s. Nothing was done; %s"
                .formatted(name, mode(), verb.words(), refusal.reason(), refusal.remedy()));
  }

  private Bytes prefix() {
    return StorageKeys.prefix(id);
  }

  public Bytes storageKey(Bytes userKey) {
    return prefix().concat(userKey);
  }

  public static Bytes userKey(Bytes storageKey) {
    return StorageKeys.userKey(storageKey);
  }

  public KeyRange range() {
    return KeyRange.prefix(prefix());
  }

  /// Converts user keys to a storage key range. `to` is exclusive; empty means the keyspace's end.
  public KeyRange range(Bytes from, Bytes to) {
    return new KeyRange(storageKey(from), to.length() == 0 ? range().to() : storageKey(to));
  }
}
