package io.ringhold.storage.compaction;

/// A key before which the output of a compaction begins a new table.
///
/// @param tableBytesMin a table that is still smaller than this goes on across the border
@SuppressWarnings("ArrayRecordComponent") // Borders are never compared with each other.
public record Border(byte[] key, long tableBytesMin) {
  static Border strict(byte[] key) {
    return new Border(key, 0);
  }

  boolean isStrict() {
    return tableBytesMin == 0;
  }
}
