package io.ringhold.server.transfer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Estimates how long the readers of one checkpoint still need.
///
/// A request for a file does not name its reader. But each reader asks for one file at a time, in
/// the order of the list, so a request continues the reader that has stopped nearest before it.
final class SendProgress {
  /// How long a reader counts as active after its last chunk. At 32 KiB/s chunks come more often.
  private static final long ACTIVE_MS = 10_000;

  /// A reader's transfer rate is averaged over the last one to two periods of this length.
  private static final long PERIOD_MS = 5_000;

  private static final long MEASURED_MS_MIN = 1_000;

  private record Sample(long atMs, long bytesSent) {}

  private final LongSupplier nanos;
  private final List<Reader> readers = new ArrayList<>();

  /// @param nanos must be monotonic. A step of the wall clock would look like a very slow copy, and
  ///   make the leader slow its writers
  SendProgress(LongSupplier nanos) {
    this.nanos = nanos;
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
  }

  /// Notes that a reader begins a file. `bytesLeft` is the size of that file and all later ones.
  synchronized Reader begin(long bytesLeft) {
    readers.removeIf(reader -> !reader.isInFile && !reader.isActive());
    Reader reader =
        readers.stream()
            .filter(one -> !one.isInFile && one.bytesLeft >= bytesLeft)
            .min(Comparator.comparingLong(one -> one.bytesLeft))
            .orElse(null);
    if (reader == null) {
      reader = new Reader();
      readers.add(reader);
    }
    reader.isInFile = true;
    reader.bytesLeft = bytesLeft;
    return reader;
  }

  /// Returns the estimated time until the slowest active reader has all files, or null if unknown.
  synchronized @Nullable Duration remaining() {
    return readers.stream()
        .filter(Reader::isActive)
        .flatMap(reader -> Stream.ofNullable(reader.remaining()))
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /// One reader's way through the files. The lock of the [SendProgress] guards its fields.
  final class Reader {
    private Sample latest = new Sample(nowMs(), 0);
    private Sample periodStart = latest;
    private Sample previousPeriodStart = latest;
    private long bytesLeft;
    private boolean isInFile;

    void sent(int bytes) {
      synchronized (SendProgress.this) {
        bytesLeft -= bytes;
        latest = new Sample(nowMs(), latest.bytesSent() + bytes);
        if (latest.atMs() - periodStart.atMs() >= PERIOD_MS) {
          previousPeriodStart = periodStart;
          periodStart = latest;
        }
      }
    }

    /// @param isComplete false if the file's transfer broke off, which ends the reader's tracking
    void endFile(boolean isComplete) {
      synchronized (SendProgress.this) {
        isInFile = false;
        if (!isComplete) {
          readers.remove(this);
        }
      }
    }

    private boolean isActive() {
      return nowMs() - latest.atMs() <= ACTIVE_MS;
    }

    private @Nullable Duration remaining() {
      long ms = latest.atMs() - previousPeriodStart.atMs();
      long bytes = latest.bytesSent() - previousPeriodStart.bytesSent();
      return ms < MEASURED_MS_MIN || bytes == 0
          ? null
          : Duration.ofMillis(Math.round((double) bytesLeft / bytes * ms));
    }
  }
}
