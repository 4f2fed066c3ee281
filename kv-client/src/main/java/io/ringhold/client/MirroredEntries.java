package io.ringhold.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A [Mirror]'s data: a scan, merged with a watch that began before it. One thread writes.
final class MirroredEntries {
  private final Map<ByteString, Entry> entries = new ConcurrentHashMap<>();

  /// The keys that the watch has added but the scan did not find. They are hidden until the watch
  /// has caught up with the time at which the scan ended, because it may still report their
  /// deletion. Then they are shown, and this is null.
  private @Nullable Map<ByteString, Entry> hidden = new HashMap<>();

  void put(Entry entry) {
    entries.put(ProtoMapper.bytes(entry.key()), entry);
  }

  void apply(Change change) {
    ByteString key = ProtoMapper.bytes(change.key());
    Entry known = entries.get(key);
    if (known != null && known.version() >= change.version()) {
      return; // the scan has seen a later state
    }
    Map<ByteString, Entry> into = known == null && hidden != null ? hidden : entries;
    if (change.value() == null) {
      into.remove(key);
    } else {
      into.put(key, new Entry(change.key(), change.value(), change.version(), change.expiresAt()));
    }
  }

  boolean hidesNewKeys() {
    return hidden != null;
  }

  void showNewKeys() {
    if (hidden != null) {
      entries.putAll(hidden);
      hidden = null;
    }
  }

  Optional<Entry> get(byte[] key, Instant now) {
    return Optional.ofNullable(entries.get(ProtoMapper.bytes(key)))
        .filter(entry -> lives(entry, now));
  }

  List<Entry> all(Instant now) {
    return entries.values().stream().filter(entry -> lives(entry, now)).toList();
  }

  /// Removes expired entries to free their memory, because a watch does not report expiries.
  void dropExpired(Instant now) {
    entries.values().removeIf(entry -> !lives(entry, now));
  }

  private static boolean lives(Entry entry, Instant now) {
    return entry.expiresAt() == null || now.isBefore(entry.expiresAt());
  }
}
