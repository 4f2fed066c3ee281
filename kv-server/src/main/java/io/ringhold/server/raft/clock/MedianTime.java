package io.ringhold.server.raft.clock;

import java.util.Arrays;

/// The median of several nodes' clocks, as an earliest and a latest time. With one wrong clock, the
/// true time lies between the two.
///
/// They are the same unless as many clocks say the one as the other. A shard then goes by the
/// earlier one, because time that is ahead lets values expire for good.
public record MedianTime(long earliestMs, long latestMs) {
  /// Clocks that something keeps right differ by milliseconds; asking for them over the network is
  /// wrong by up to half of this.
  public static final long TOLERANCE_MS = 1_000;

  /// Released builds let a shard's time be 5 s ahead.
  private static final long LOG_AHEAD_MS_MAX = 10_000;

  /// The own time, unless it is far from the median of all.
  ///
  /// @param loggedMs a time that has surely come: a clock that is far behind it is the wrong one
  static MedianTime of(long loggedMs, long ownMs, long... othersMs) {
    long[] all = Arrays.copyOf(othersMs, othersMs.length + 1);
    all[othersMs.length] = ownMs;
    Arrays.sort(all);
    long upper = all[all.length / 2];
    long lower = all[(all.length - 1) / 2];
    long median = lower < loggedMs - LOG_AHEAD_MS_MAX ? upper : lower;
    if (upper - median > TOLERANCE_MS) {
      return new MedianTime(median, upper);
    }
    long ms = Math.abs(ownMs - median) <= TOLERANCE_MS ? ownMs : median;
    return new MedianTime(ms, ms);
  }

  public long doubtMs() {
    return latestMs - earliestMs;
  }
}
