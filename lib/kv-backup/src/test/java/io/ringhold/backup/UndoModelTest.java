package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random writes before, in and after an interval, and during its undo, among uploads by two
/// shippers, backups and splits. The keys must end as a model in memory says.
@Tag("slow")
class UndoModelTest extends WithLiveRestore {
  private static final long SEED = Long.getLong("ringhold.seed", 1);
  private static final int ROUNDS = Integer.getInteger("ringhold.rounds", 12);
  private static final int KEYS = 12;
  private static final String WRONG = "differs from the model";

  private enum Control {
    NONE,
    NO_CONDITIONS,
    NO_HISTORY_BEYOND_THE_LOG,
    NO_HISTORY_DURING_THE_WRITES,
    SPLIT_TRANSACTIONS
  }

  private final Random random = new Random(SEED);
  private int values;

  @Test
  void anUndoTakesBackTheIntervalAndNothingElse() throws Exception {
    run(Control.NONE);
  }

  @Test
  void writingWithoutConditionsIsCaught() {
    assertCaught(Control.NO_CONDITIONS);
  }

  @Test
  void trustingTheLogAloneIsCaught() {
    assertCaught(Control.NO_HISTORY_BEYOND_THE_LOG);
  }

  @Test
  void trustingConditionsAloneIsCaught() {
    assertCaught(Control.NO_HISTORY_DURING_THE_WRITES);
  }

  @Test
  void takingBackHalfATransactionIsCaught() {
    assertCaught(Control.SPLIT_TRANSACTIONS);
  }

  private void assertCaught(Control control) {
    assertThatThrownBy(() -> run(control)).hasMessageContaining(WRONG);
  }

  private void run(Control control) throws Exception {
    cluster.ignoresConditions = control == Control.NO_CONDITIONS;
    backUp();
    for (int round = 0; round < ROUNDS; round++) {
      if (round == ROUNDS * 2 / 3) {
        cluster.shards = 2;
      } else if (cluster.shards == 1 && random.nextInt(4) == 0) {
        backUp();
      }
      Map<String, String> expected = undoSomething(control);
      assertThat(cluster.content("default"))
          .as("seed %d, round %d %s", SEED, round, WRONG)
          .isEqualTo(expected);
    }
  }

  /// Returns what the keys should be afterwards.
  private Map<String, String> undoSomething(Control control) throws Exception {
    write(6);
    Map<String, String> before = cluster.content("default");
    Instant from = now().plusMillis(1);
    List<Set<String>> mistakes = write(10);
    var interval = new Interval(from, now());
    if (control == Control.NO_HISTORY_BEYOND_THE_LOG) {
      ship();
      cluster.hidesChangesAfter = cluster.version();
    }
    Set<String> changedSince = keysOf(write(4));
    String prefix = random.nextInt(4) == 0 ? "even/" : "";

    Map<String, String> planned = cluster.content("default");
    Set<String> toWrite = keysOf(mistakes);
    toWrite.removeIf(key -> Objects.equals(before.get(key), planned.get(key)));
    Set<String> kept = keysOf(mistakes);
    kept.removeIf(
        key -> key.startsWith(prefix) && !(changedSince.contains(key) && toWrite.contains(key)));
    Map<String, String> expected = new HashMap<>(planned);
    afterPreview =
        _ -> {
          if (control == Control.NO_HISTORY_DURING_THE_WRITES) {
            cluster.hidesChangesAfter = cluster.version();
          }
          writeConcurrently(expected).stream().filter(toWrite::contains).forEach(kept::add);
        };
    // A write that races with the undo's own wins, but comes too late to keep a transaction whole.
    Set<String> raced = new HashSet<>();
    var isFirstBatch = new AtomicBoolean(true);
    cluster.beforeBatch =
        () -> {
          synchronized (isFirstBatch) { // the batch of another shard must wait
            if (isFirstBatch.getAndSet(false)) {
              raced.addAll(writeConcurrently(expected));
            }
          }
        };
    undo(new Undo(interval, control == Control.SPLIT_TRANSACTIONS), prefix(prefix));
    cluster.hidesChangesAfter = Long.MAX_VALUE;

    for (int pass = 0; pass < mistakes.size(); pass++) {
      mistakes.stream().filter(keys -> !Collections.disjoint(keys, kept)).forEach(kept::addAll);
    }
    toWrite.removeAll(kept);
    toWrite.removeAll(raced);
    toWrite.forEach(key -> expected.compute(key, (_, _) -> before.get(key)));
    return expected;
  }

  /// Writes a few keys in the cluster and in the model, and returns them.
  private List<String> writeConcurrently(Map<String, String> model) {
    List<String> keys = List.of(key(), key());
    for (String key : keys) {
      String value = value();
      put(key, value);
      model.put(key, value);
      if (random.nextBoolean()) {
        delete(key);
        model.remove(key);
      }
    }
    return keys;
  }

  /// Makes random writes and uploads, and returns the keys of each write.
  private List<Set<String>> write(int count) throws Exception {
    List<Set<String>> writes = new ArrayList<>();
    while (writes.size() < count) {
      String key = key();
      switch (random.nextInt(12)) {
        case 0 -> shipTwice();
        case 1, 2 -> {
          Map<String, String> puts = new HashMap<>(Map.of(key, value()));
          puts.put(key(), value());
          cluster.transact(puts);
          writes.add(puts.keySet());
        }
        case 3, 4, 5, 6 -> {
          delete(key);
          writes.add(Set.of(key));
        }
        default -> {
          put(key, value());
          writes.add(Set.of(key));
        }
      }
    }
    return writes;
  }

  /// Uploads the same changes with two shippers, unless a control has falsified the history.
  private void shipTwice() throws Exception {
    if (cluster.hidesChangesAfter == Long.MAX_VALUE) {
      try (var second = shipper()) {
        ship();
        while (second.ship().more()) {}
      }
    }
  }

  private static Set<String> keysOf(List<Set<String>> writes) {
    Set<String> keys = new HashSet<>();
    writes.forEach(keys::addAll);
    return keys;
  }

  private String key() {
    int number = random.nextInt(KEYS);
    return (number % 2 == 0 ? "even/" : "odd/") + number;
  }

  private String value() {
    return "value " + ++values;
  }
}
