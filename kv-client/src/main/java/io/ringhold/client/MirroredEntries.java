package io.ringhold.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// What a scan has found, with the changes of a watch that began before it. One thread writes.
final class MirroredEntries {
  private final Map<ByteString, Entry> entries = new ConcurrentHashMap<>();

  void put(Entry entry) {
    entries.put(Wire.bytes(entry.key()), entry);
  }

  void apply(Change change) {
    Entry known = entries.get(Wire.bytes(change.key()));
    if (known != null && known.version() >= change.version()) {
      return; // the scan has seen a later state
    }
    if (change.value() == null) {
      entries.remove(Wire.bytes(change.key()));
    } else {
      put(new Entry(change.key(), change.value(), change.version(), change.expiresAt()));
    }
  }

  Optional<Entry> get(byte[] key, Instant now) {
    return Optional.ofNullable(entries.get(Wire.bytes(key))).filter(entry -> lives(entry, now));
  }

  List<Entry> all(Instant now) {
    return entries.values().stream().filter(entry -> lives(entry, now)).toList();
  }

  /// A watch tells of no expiry, so nothing else would free the memory.
  void dropExpired(Instant now) {
    entries.values().removeIf(entry -> !lives(entry, now));
  }

  private static boolean lives(Entry entry, Instant now) {
    return entry.expiresAt() == null || now.isBefore(entry.expiresAt());
  }
}
