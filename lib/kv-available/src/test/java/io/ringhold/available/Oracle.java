package io.ringhold.available;

import java.util.Arrays;
import java.util.BitSet;

/// Judges what is shown of one key. It knows no dots and no vectors, only which values each client
/// had been shown when it wrote, and which answers it got.
///
/// Writes are numbered as they begin, and sets of them are the bits of a `long`.
final class Oracle {
  enum Finding {
    /// An acknowledged value is gone, and no write that has seen it explains that.
    LOST,
    /// A value is there although an acknowledged write has deleted or superseded it.
    BACK,
    /// Siblings that are not concurrent writes.
    TOO_MANY_SIBLINGS,
    /// A value that nobody wrote, or that was "not applied".
    PHANTOM,
    NOT_CONVERGED,
    NOT_ANSWERED_ONCE
  }

  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    final Finding finding;

    Violation(Finding finding, String detail) {
      super(finding + ": " + detail);
      this.finding = finding;
    }
  }

  private final boolean lastWriteWins;
  private final long[] saw = new long[Long.SIZE];
  private final long[] past = new long[Long.SIZE];
  private final long[] acknowledgedAtW = new long[6];
  private long possible;
  private long deletes;
  private long everShown;
  private boolean clocksAreRight = true;

  Oracle(ConflictPolicy policy) {
    lastWriteWins = policy == ConflictPolicy.LAST_WRITE_WINS_MAY_LOSE_DATA;
  }

  void clockJumped() {
    clocksAreRight = false;
  }

  void begin(int write, long superseding) {
    possible |= 1L << write;
    saw[write] = superseding;
    past[write] = lastWriteWins ? acknowledged().atLeast(1) : superseding | pastOf(superseding);
  }

  void beginDelete(int write, long removing) {
    deletes |= 1L << write;
    begin(write, removing);
  }

  void acknowledge(int write, int w) {
    acknowledgedAtW[w] |= 1L << write;
  }

  void notApplied(int write) {
    possible &= ~(1L << write);
    none(everShown & ~possible, Finding.PHANTOM);
  }

  interface Acknowledged {
    long atLeast(int w);
  }

  /// Up to now.
  Acknowledged acknowledged() {
    long[] byW = acknowledgedAtW.clone();
    return w -> Arrays.stream(byW).skip(w).reduce(0, (a, b) -> a | b);
  }

  /// @param required the writes whose effect must show
  void check(long shown, long required) {
    everShown |= shown;
    none(shown & (~possible | deletes), Finding.PHANTOM);
    if (lastWriteWins) {
      checkWinner(shown, required);
      return;
    }
    none(shown & pastOf(shown), Finding.TOO_MANY_SIBLINGS);
    none(shown & pastOf(required), Finding.BACK);
    long explained = shown | deletes;
    for (int write = Long.SIZE - 1; write >= 0; write--) {
      if (((explained & possible) >> write & 1) == 1) {
        explained |= saw[write];
      }
    }
    none(required & ~explained, Finding.LOST);
  }

  private void checkWinner(long shown, long required) {
    none(shown & (shown - 1), Finding.TOO_MANY_SIBLINGS);
    if (clocksAreRight) {
      none(shown & pastOf(required), Finding.BACK);
      if (shown == 0 && (deletes & possible & ~pastOf(required)) == 0) {
        none(required, Finding.LOST);
      }
    }
  }

  private long pastOf(long writes) {
    long all = 0;
    for (long left = writes; left != 0; left &= left - 1) {
      all |= past[Long.numberOfTrailingZeros(left)];
    }
    return all;
  }

  private static void none(long writes, Finding finding) {
    if (writes != 0) {
      throw new Violation(finding, "writes " + BitSet.valueOf(new long[] {writes}));
    }
  }
}
