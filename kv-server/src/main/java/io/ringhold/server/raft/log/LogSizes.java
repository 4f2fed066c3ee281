package io.ringhold.server.raft.log;

import java.util.List;

/// The sizes of a Raft log's segment files at one moment. A log is truncated by whole segments, so
/// all answers are exact to one segment.
///
/// @param segments oldest first
public record LogSizes(List<Segment> segments) {
  /// @param lastIndex [Long#MAX_VALUE] for the segment that is being written
  public record Segment(long lastIndex, long bytes) {}

  public long bytes() {
    return bytesAfter(Long.MIN_VALUE);
  }

  /// Returns the last index of the newest closed segment, or -1.
  public long lastClosedIndex() {
    return segments.stream()
        .mapToLong(Segment::lastIndex)
        .filter(index -> index != Long.MAX_VALUE)
        .max()
        .orElse(-1);
  }

  /// Adds up the segment sizes from the oldest, and returns the last index of the segment at which
  /// they reach `bytes`. Returns [Long#MAX_VALUE] if that is the open segment or they never do.
  public long lastIndexWithin(long bytes) {
    long sum = 0;
    for (Segment segment : segments) {
      sum += segment.bytes();
      if (sum >= bytes) {
        return segment.lastIndex();
      }
    }
    return Long.MAX_VALUE;
  }

  /// Returns the size of the segments that hold entries after this index.
  public long bytesAfter(long index) {
    return segments.stream()
        .filter(segment -> segment.lastIndex() > index)
        .mapToLong(Segment::bytes)
        .sum();
  }

  /// Returns the last index of the newest segment that has at least `bytes` of log after it, or -1.
  public long lastIndexBefore(long bytes) {
    long sum = 0;
    for (Segment segment : segments.reversed()) {
      if (sum >= bytes) {
        return segment.lastIndex();
      }
      sum += segment.bytes();
    }
    return -1;
  }
}
