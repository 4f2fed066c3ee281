package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Histories of a handful of operations with answers that were drawn by lot, so that some could be
/// true and some could not. The value `n` always has version `n`.
final class SmallHistories {
  private static final String KEY = "register/0";
  private static final int OPERATIONS_MIN = 3;
  private static final int OPERATIONS_MAX = 9;
  private static final int TIME_MAX = 24;
  private static final int LENGTH_MAX = 30;

  private SmallHistories() {}

  private enum Fate {
    TAKEN,
    REFUSED,
    UNKNOWN
  }

  static List<Operation> next(Random random) {
    int operations = random.nextInt(OPERATIONS_MIN, OPERATIONS_MAX);
    int writes = 1 + operations / 2;
    int[] reads = random.ints(operations - writes, 0, writes + 1).toArray();
    Fate[] fates = new Fate[writes + 1];
    boolean[] deletes = new boolean[writes + 1];
    for (int value = 1; value <= writes; value++) {
      int dice = random.nextInt(9);
      fates[value] = dice == 0 ? Fate.UNKNOWN : dice < 3 ? Fate.REFUSED : Fate.TAKEN;
      deletes[value] = random.nextInt(5) == 0;
    }
    // Nobody can name a version that nobody was told.
    int[] told =
        IntStream.rangeClosed(1, writes)
            .filter(value -> !deletes[value])
            .filter(value ->
                fates[value] == Fate.TAKEN
                    || (fates[value] == Fate.UNKNOWN
                        && IntStream.of(reads).anyMatch(r -> r == value)))
            .toArray();
    List<Operation> history = new ArrayList<>();
    for (int value = 1; value <= writes; value++) {
      Condition condition = condition(fates[value], told, random);
      Action.Write write =
          deletes[value]
              ? new Action.Delete(KEY, condition)
              : new Action.Put(KEY, Integer.toString(value), condition);
      Outcome outcome =
          switch (fates[value]) {
            case TAKEN -> taken(write, value);
            case REFUSED -> new Outcome.Failed("CONDITION_FAILED", anyOf(told, random));
            case UNKNOWN -> new Outcome.Unknown("DEADLINE");
          };
      add(history, write, outcome, random);
    }
    for (int read : reads) {
      add(history, new Action.Get(KEY), outcome(read), random);
    }
    return history;
  }

  /// 0 as often as each.
  private static int anyOf(int[] told, Random random) {
    int place = random.nextInt(told.length + 1);
    return place == told.length ? 0 : told[place];
  }

  private static void add(List<Operation> history, Action action, Outcome outcome, Random random) {
    long start = random.nextInt(TIME_MAX);
    long end = start + random.nextInt(LENGTH_MAX);
    history.add(new Operation(history.size(), action, start, end, outcome));
  }

  private static Condition condition(Fate fate, int[] told, Random random) {
    if (fate != Fate.REFUSED && random.nextBoolean()) {
      return Condition.NONE;
    }
    int version = anyOf(told, random);
    return version == 0 ? Condition.IF_ABSENT : Condition.ifVersion(version);
  }

  private static Outcome taken(Action.Write write, int value) {
    // Deletions get a version that no value has.
    long version = write instanceof Action.Put ? value : 100 + value;
    return new Outcome.Ok(new Receipt(0, 1, version), List.of(version), List.of());
  }

  private static Outcome outcome(int read) {
    return new Outcome.Ok(
        new Receipt(0, 1, 1),
        List.of(),
        read == 0 ? List.of() : List.of(new Outcome.Found(KEY, Integer.toString(read), read)));
  }
}
