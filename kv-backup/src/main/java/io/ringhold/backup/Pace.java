package io.ringhold.backup;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// How fast a backup copies.
public sealed interface Pace {

  /// The least time from the start of one file to the start of the next.
  ///
  /// @param reading how long the node took to send the file
  Duration period(long bytes, Duration reading);

  /// Reads from the nodes for a fifteenth of the time. A busy node sends slowly, so the backup
  /// pauses longer, and leaves the processors and the disk to the clients.
  record Adaptive() implements Pace {
    /// A read that took longer was stalled by something else than load.
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    @Override
    public Duration period(long bytes, Duration reading) {
      return Collections.min(List.of(reading.multipliedBy(15), reading.plus(PAUSE_MAX)));
    }
  }

  /// @param bytesPerSecond 0 for no limit
  record Fixed(long bytesPerSecond) implements Pace {
    @Override
    public Duration period(long bytes, Duration reading) {
      return bytesPerSecond == 0
          ? Duration.ZERO
          : Duration.ofSeconds(bytes).dividedBy(bytesPerSecond);
    }
  }
}
