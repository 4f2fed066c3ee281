package io.ringhold.server.cluster;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The progress of a node that copies the state of a shard from another node.
///
/// @param source the name of the node that sends it
/// @param bytesTotal 0 while the copy waits for its turn, or for the list of files
/// @param bytesReused the part of `bytesDone` that was on the disk already
/// @param eta how long the rest takes at the speed so far; null while there is no speed
/// @param failure why the last attempt failed; empty if none did
public record ReplicaCopy(
    int shard,
    String source,
    long bytesDone,
    long bytesTotal,
    long bytesReused,
    @Nullable Duration eta,
    String failure) {

  String describe() {
    String progress =
        bytesTotal == 0
            ? "waits to copy the shard from " + source
            : String.format(
                Locale.ROOT,
                "copies the shard from %s (%.1f of %.1f MiB%s)",
                source,
                bytesDone / 0x1p20,
                bytesTotal / 0x1p20,
                eta == null ? "" : ", about " + rounded(eta) + " left");
    return failure.isEmpty() ? progress : progress + " after an attempt that failed: " + failure;
  }

  private static String rounded(Duration time) {
    return time.toMinutes() < 2 ? Math.max(1, time.toSeconds()) + " s" : time.toMinutes() + " min";
  }
}
