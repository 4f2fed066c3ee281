package io.ringhold.storage;

import java.time.Duration;

/// The engine and write-ahead log settings of a [LocalStore].
///
/// @param segmentBytes the size of one segment file of the write-ahead log
/// @param syncInterval how long a write with [Durability#INTERVAL] may stay unsynced
public record LocalStoreOptions(EngineOptions engine, long segmentBytes, Duration syncInterval) {
  private static final long SEGMENT_BYTES_MAX = 1 << 30;

  /// Rejects segments above 1 GiB, because recovery reads a segment into one array.
  public LocalStoreOptions {
    if (segmentBytes > SEGMENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "segments of %d bytes: the most are %d".formatted(segmentBytes, SEGMENT_BYTES_MAX));
    }
  }

  public static LocalStoreOptions defaults() {
    return new LocalStoreOptions(EngineOptions.defaults(), 16 << 20, Duration.ofMillis(100));
  }
}
