package io.ringhold.storage;

import java.util.List;
import java.util.Random;

/// The seeds of the random tests: others at every run. `-Dringhold.seed=N` repeats one, which is
/// the one that a failure names.
public final class Seeds {
  private static final int MILLION = 1_000_000;

  /// `make soak` runs all trials, any other run a sample of them.
  private static final boolean ALL = Boolean.getBoolean("ringhold.soak");

  private static final int ONE_IN = 10;
  private static final int NUMBERS_MAX = 30;

  private Seeds() {}

  /// What is done with a seed.
  public interface Trial {
    void run(long seed) throws Exception;
  }

  /// How many trials to run of those of a soak, unless the property names a number.
  public static int sample(String property, int inSoak) {
    return Integer.getInteger(property, ALL ? inSoak : inSoak / ONE_IN);
  }

  /// Runs a row of trials that have nothing to do with each other.
  public static void each(int trials, Trial trial) {
    long first = System.nanoTime() % MILLION * MILLION;
    each(first, first + trials, 1, trial);
  }

  /// Runs a trial for the numbers below `end`, which are its seeds. The sample begins at another
  /// one each time.
  static void eachBelow(long end, Trial trial) {
    int step = ALL ? 1 : Math.max(ONE_IN, (int) (end / NUMBERS_MAX));
    each(new Random().nextInt(step), end, step, trial);
  }

  private static void each(long from, long to, int step, Trial trial) {
    var given = Long.getLong("ringhold.seed");
    long first = given == null ? from : given;
    long end = given == null ? to : given + 1;
    for (long seed = first; seed < end; seed += step) {
      try {
        trial.run(seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError("with -Dringhold.seed=" + seed + ": " + e.getMessage(), e);
      }
    }
  }

  public static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
