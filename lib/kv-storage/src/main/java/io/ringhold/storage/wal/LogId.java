package io.ringhold.storage.wal;

import java.util.UUID;

/// The random id of a write-ahead log. It seeds each checksum, so no other log's segment passes.
record LogId(long high, long low) {
  static LogId random() {
    var id = UUID.randomUUID();
    return new LogId(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
