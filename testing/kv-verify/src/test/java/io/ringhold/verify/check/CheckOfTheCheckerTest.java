package io.ringhold.verify.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.fixtures.Seeds;
import io.ringhold.fixtures.Soak;
import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A checker that passes everything is worth nothing, and neither is one that cries wolf.
@Tag("slow")
class CheckOfTheCheckerTest {
  private static final int HISTORIES = Soak.or(8, 50);
  private static final int CLIENTS = 10;
  private static final int OPERATIONS = 400;
  private static final double UNKNOWN_SHARE = 0.03;

  private final Random random = new Random(Seeds.next("CheckOfTheCheckerTest"));

  private List<Operation> good() {
    return SimulatedClients.ofOneRegister(random, CLIENTS, OPERATIONS, UNKNOWN_SHARE, _ -> false);
  }

  @Test
  void passesAllGoodHistories() {
    for (int i = 0; i < HISTORIES; i++) {
      HistoryCheck judgement = HistoryCheck.of(good());
      assertThat(judgement.violations()).isEmpty();
      assertThat(judgement.undecided()).isEmpty();
    }
  }

  /// `-Dringhold.operations=1000000` for a history as long as that of a long run: it takes as long
  /// to be judged.
  @Test
  void passesAGoodHistoryOfAllWorkloads() {
    int operations = Integer.getInteger("ringhold.operations", 20_000);
    List<Operation> history =
        SimulatedClients.ofAll(random, 64, operations, UNKNOWN_SHARE, operations / 1_000);
    long begun = System.nanoTime();
    HistoryCheck judgement = HistoryCheck.of(history);
    System.out.printf(
        "%,d operations on %,d keys judged in %,d ms%n",
        history.size(), judgement.keys(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
    assertThat(judgement.violations()).isEmpty();
    assertThat(judgement.undecided()).isEmpty();
  }

  @Test
  void flagsAllPlantedStaleReads() {
    flagged(() -> Lies.staleRead(good(), random));
  }

  @Test
  void flagsAllLostUpdates() {
    flagged(() -> Optional.of(forgetful()).filter(Lies::missesAnAcknowledgedPut));
  }

  @Test
  void flagsAllPhantomReads() {
    flagged(() -> Lies.phantomRead(good(), random));
  }

  /// Answers one put in the middle and does not carry it out.
  private List<Operation> forgetful() {
    var writes = new AtomicInteger();
    int forgotten = OPERATIONS / 8 + random.nextInt(OPERATIONS / 8);
    return SimulatedClients.ofOneRegister(
        random, CLIENTS, OPERATIONS, UNKNOWN_SHARE, _ -> writes.incrementAndGet() == forgotten);
  }

  /// By the search and by judges that go by versions, each on its own.
  private static void flagged(Supplier<Optional<List<Operation>>> lying) {
    List<List<Operation>> histories = new ArrayList<>();
    while (histories.size() < HISTORIES) {
      lying.get().ifPresent(histories::add);
    }
    for (List<Operation> history : histories) {
      Set<String> judges = HistoryCheck.of(history).byChecker().keySet();
      assertThat(judges).contains("linearizability").containsAnyOf("receipts", "provenance");
    }
  }

  @Test
  void aSearchThatIsGivenUpDecidesNothing() {
    var history = SimulatedClients.ofOneRegister(new Random(1), 10, 400, 0, _ -> false);
    KeyHistory key =
        HistoryByKey.of(history, ProvenanceChecker.of(history)).keys().firstEntry().getValue();
    assertThat(LinearizabilitySearch.of(RegisterModel.steps(key.accesses()), 10).verdict())
        .isEqualTo(LinearizabilitySearch.Verdict.UNDECIDED);
  }
}
