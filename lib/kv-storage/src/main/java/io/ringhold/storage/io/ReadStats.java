package io.ringhold.storage.io;

/// The counters of a [ReadPool]. They leave out the reads of flushes, compactions and scrubs.
///
/// @param waits the reads that took so long that the page cache cannot have had their data
/// @param waitNanos the total time of those reads, including their time in the queue
/// @param inFlight the reads that are queued or in progress on I/O threads now
/// @param refused the reads that found the queue full
public record ReadStats(long waits, long waitNanos, int inFlight, long refused) {
  public static final ReadStats NONE = new ReadStats(0, 0, 0, 0);
}
