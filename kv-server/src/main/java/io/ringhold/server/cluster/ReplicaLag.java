package io.ringhold.server.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a replica is behind its shard. Health, readiness and alerts all judge it by
/// [#isCurrent].
///
/// @param entries that the shard has committed and the replica has not applied
/// @param bytes that the replica must still receive or apply
/// @param time since the last moment at which the shard had nothing that the replica lacks now.
///   Null if it has not caught up since it was opened, or since it began to copy the shard
public record ReplicaLag(long entries, long bytes, @Nullable Duration time) {
  public static final ReplicaLag NONE = new ReplicaLag(0, 0, Duration.ZERO);

  /// The most entries by which a replica may lag and still be up to date. Bytes and time are
  /// limited too: an entry can have megabytes, a burst can be over at once, and a copy can stall.
  private static final long ENTRIES_MAX = 4_096;

  private static final long BYTES_MAX = 128L << 20;
  private static final Duration TIME_MAX = Duration.ofSeconds(5);

  /// Whether the lag is so small that the replica could stand in for a failed one within seconds.
  public boolean isCurrent() {
    return time != null
        && time.compareTo(TIME_MAX) <= 0
        && entries <= ENTRIES_MAX
        && bytes <= BYTES_MAX;
  }

  /// Combines two measurements of one replica by taking the worse value of each figure.
  public ReplicaLag max(ReplicaLag other) {
    return new ReplicaLag(
        Math.max(entries, other.entries),
        Math.max(bytes, other.bytes),
        time == null || other.time == null ? null : Collections.max(List.of(time, other.time)));
  }

  String describe() {
    List<String> over = new ArrayList<>();
    if (entries > ENTRIES_MAX) {
      over.add(entries + " entries");
    }
    if (bytes > BYTES_MAX) {
      over.add((bytes >> 20) + " MiB");
    }
    if (time != null && time.compareTo(TIME_MAX) > 0) {
      over.add(time.toSeconds() + " s");
    }
    return over.isEmpty()
        ? "has not caught up yet"
        : "is " + String.join(" and ", over) + " behind";
  }
}
