package io.ringhold.server.transfer;

import com.google.common.collect.Comparators;
import io.ringhold.server.transfer.CheckpointStaging.PartialCopy;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Decides whether a copy that was interrupted goes on at the node where it began.
///
/// Replicas share hardly any tables, so a copy from another node begins at zero. The copy therefore
/// goes back to its source, whoever leads now. If it makes no progress there, it waits in
/// proportion to what a new start would cost.
public final class SourceChoice {
  /// The speed that is assumed for a copy whose rate limit is higher, absent or does not apply.
  private static final long FULL_BYTES_PER_SECOND = 128L << 20;

  /// A stalled copy waits for its source up to this multiple of the time to refetch what it has.
  private static final int WAIT_FACTOR = 4;

  private static final Duration WAIT_MAX = Duration.ofMinutes(5);

  /// The longest wait for a stalled source while writes are blocked. A node restart takes less.
  private static final Duration URGENT_WAIT_MAX = Duration.ofSeconds(20);

  /// Since when the attempts have found a partial copy unchanged.
  private record Seen(PartialCopy copy, long sinceNanos) {}

  private final LongSupplier bytesPerSecond;
  private final LongSupplier nanos;
  private final Map<Integer, Seen> seen = new ConcurrentHashMap<>();

  /// @param bytesPerSecond the speed limit of copies; 0 means none
  public SourceChoice(LongSupplier bytesPerSecond, LongSupplier nanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanos = nanos;
  }

  /// Returns what to download: the partial copy's checkpoint again, or else `fresh`. The partial
  /// copy is given up if it is too old, or if it comes from another node and has stalled too long.
  ///
  /// @param fresh what a new start would ask for
  /// @param isUrgent whether the shard takes no writes until the copy has ended
  public CheckpointFetch.Wanted choose(
      CheckpointFetch.Wanted fresh, @Nullable PartialCopy partial, boolean isUrgent) {
    if (partial == null || partial.index() < fresh.indexMin()) {
      return fresh;
    }
    long now = nanos.getAsLong();
    Seen first =
        seen.merge(
            fresh.shard(),
            new Seen(partial, now),
            (earlier, latest) -> earlier.copy().equals(partial) ? earlier : latest);
    boolean goesOn =
        partial.node().equals(fresh.node())
            || now - first.sinceNanos()
                < patience(partial.bytes(), bytesPerSecond.getAsLong(), isUrgent).toNanos();
    // By the exact index the source finds the same checkpoint again.
    return goesOn
        ? new CheckpointFetch.Wanted(partial.node(), fresh.shard(), fresh.group(), partial.index())
        : fresh;
  }

  /// Returns how long to wait for a silent source before a copy begins again elsewhere.
  ///
  /// @param limit the speed limit in bytes a second; 0 means none
  public static Duration patience(long bytesArrived, long limit, boolean isUrgent) {
    long rate =
        isUrgent || limit <= 0 ? FULL_BYTES_PER_SECOND : Math.min(limit, FULL_BYTES_PER_SECOND);
    Duration fetchAgain = Duration.ofSeconds(bytesArrived).dividedBy(rate);
    return Comparators.min(
        fetchAgain.multipliedBy(isUrgent ? 1 : WAIT_FACTOR), isUrgent ? URGENT_WAIT_MAX : WAIT_MAX);
  }
}
