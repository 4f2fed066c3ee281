package io.ringhold.verify.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.fixtures.Seeds;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.txn.TxnRecord.Kind;
import io.ringhold.verify.txn.TxnRecord.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TxnFindingsTest {
  /// Such as `ok x=1,2 y= y+3`: it read two lists, and appended to one. All are concurrent, but
  /// `later` and `final` begin after the others have ended.
  private static TxnRecord step(String text) {
    List<String> words = List.of(text.split(" ", -1));
    Map<String, List<Long>> reads = new HashMap<>();
    Map<String, List<Long>> writes = new HashMap<>();
    for (String word : words.subList(1, words.size())) {
      List<Long> numbers =
          Stream.of(word.substring(2).split(",", -1))
              .filter(number -> !number.isEmpty())
              .map(Long::valueOf)
              .toList();
      (word.charAt(1) == '=' ? reads : writes).put(word.substring(0, 1), numbers);
    }
    return switch (words.getFirst()) {
      case "final" -> new TxnRecord(Kind.FINAL_LISTS, 4, 5, Outcome.OK, "", reads, writes, 0);
      case "later" -> new TxnRecord(Kind.LISTS, 2, 3, Outcome.OK, "", reads, writes, 0);
      default -> {
        var outcome = Outcome.valueOf(words.getFirst().toUpperCase(Locale.ROOT));
        yield new TxnRecord(Kind.LISTS, 0, 1, outcome, "", reads, writes, 0);
      }
    };
  }

  private static List<Violation> violations(String... steps) {
    return TxnFindings.of(Stream.of(steps).map(TxnFindingsTest::step).toList(), 1).violations();
  }

  private static List<String> anomalies(String... steps) {
    return violations(steps).stream().map(Violation::subject).toList();
  }

  @Test
  void listsThatNoAppendsExplainAreFound() {
    assertThat(anomalies("ok x+1", "ok x+2", "ok x=1,2", "ok x=2"))
        .containsExactly("incompatible order");
    assertThat(anomalies("ok x+1", "ok x=1,1")).containsExactly("duplicate");
    assertThat(anomalies("ok y+1", "ok x=1")).containsExactly("foreign element");
    assertThat(anomalies("failed x+1", "ok x=1")).containsExactly("G1a");
    assertThat(anomalies("ok x+1,2", "ok x=1")).containsExactly("G1b");
    assertThat(anomalies("ok x+1", "final")).containsExactly("lost append");
    assertThat(anomalies("two_answers x+1")).containsExactly("a transaction");
  }

  @Test
  void anUnknownOutcomeIsAllOrNothingAtAnyLaterTime() {
    assertThat(anomalies("unknown x+1 y+2", "final")).isEmpty();
    assertThat(anomalies("unknown x+1 y+2", "later x=", "final x=1 y=2")).isEmpty();
    assertThat(anomalies("unknown x+1 y+2", "final x=1")).containsExactly("lost append");
  }

  @Test
  void cyclesAreNamedByTheirEdges() {
    assertThat(anomalies("ok x+1 y+2", "ok x+3 y+4", "final x=1,3 y=4,2")).containsExactly("G0");
    assertThat(anomalies("ok x+1 y=2", "ok y+2 x=1")).containsExactly("G1c");
    assertThat(anomalies("ok x+1 y+2", "ok x=1 y=", "final x=1 y=2")).containsExactly("G-single");
    assertThat(anomalies("ok x= y+1", "ok y= x+2", "final x=2 y=1")).containsExactly("G2");
    assertThat(anomalies("ok x+1", "ok x=", "final x=1")).isEmpty();
    assertThat(violations("ok x+1", "ok y=", "later x=", "final x=1"))
        .singleElement()
        .satisfies(violation -> {
          assertThat(violation.subject()).isEqualTo("real time");
          assertThat(violation.message())
              .endsWith(
                  "line 1 ended before line 3 began; line 3 read x without the append of line 1");
        });
  }

  @Test
  void whatAFailedTransactionReadNeedNotBeOneState() {
    assertThat(anomalies("ok x+1 y+2", "failed x=1 y=", "final x=1 y=2")).isEmpty();
  }

  @Test
  void aLongSerialHistoryPassesUntilOneReadIsStale() {
    List<TxnRecord> history = serial(new Random(Seeds.next("TxnFindingsTest")), 10_000);
    assertThat(ListAppendChecker.of(history)).isEmpty();

    TxnRecord writer =
        history.stream()
            .filter(step -> step.isAcknowledged() && !step.writes().isEmpty())
            .findFirst()
            .orElseThrow();
    long after = writer.endNanos() + 1_000;
    history.add(
        new TxnRecord(Kind.LISTS, after, after, Outcome.OK, "", writer.reads(), Map.of(), 0));
    assertThat(ListAppendChecker.of(history))
        .extracting(Violation::subject)
        .containsExactly("real time");
  }

  /// Each step takes effect at one moment; one of unknown outcome perhaps after its end, or never.
  private static List<TxnRecord> serial(Random random, int steps) {
    List<TxnRecord> history = new ArrayList<>();
    Map<String, List<Long>> state = new HashMap<>();
    for (long now = 0; now < steps; now++) {
      Map<String, List<Long>> reads = new HashMap<>();
      Map<String, List<Long>> writes = new HashMap<>();
      Outcome outcome =
          List.of(Outcome.OK, Outcome.OK, Outcome.FAILED, Outcome.UNKNOWN).get(random.nextInt(4));
      boolean applies =
          outcome == Outcome.OK || (outcome == Outcome.UNKNOWN && random.nextBoolean());
      for (int place : random.ints(0, 6).distinct().limit(3).toArray()) {
        String key = place + "." + now / 50;
        List<Long> list = state.getOrDefault(key, List.of());
        reads.put(key, list);
        if (random.nextBoolean()) {
          List<Long> more = List.of(2 * now, 2 * now + 1).subList(0, random.nextInt(1, 3));
          writes.put(key, more);
          if (applies) {
            state.put(key, Stream.concat(list.stream(), more.stream()).toList());
          }
        }
      }
      long start = now - random.nextInt(20);
      long end = (outcome == Outcome.UNKNOWN ? start : now) + random.nextInt(20);
      history.add(new TxnRecord(Kind.LISTS, start, end, outcome, "", reads, writes, 0));
    }
    Collections.shuffle(history, random);
    history.add(
        new TxnRecord(
            Kind.FINAL_LISTS, 2L * steps, 2L * steps, Outcome.OK, "", state, Map.of(), 0));
    return history;
  }

  private static TxnRecord bank(Kind kind, Outcome outcome, long surplus) {
    Map<String, List<Long>> accounts = new HashMap<>();
    TxnBankWorkload.ACCOUNTS.forEach(account -> accounts.put(account, List.of(0L)));
    accounts.put(TxnBankWorkload.ACCOUNTS.getFirst(), List.of(TxnBankWorkload.TOTAL + surplus));
    return new TxnRecord(kind, 0, 1, outcome, "", accounts, Map.of(), 0);
  }

  @Test
  void everyAnsweredReadOfTheBankMustHaveItsTotal() {
    for (Kind kind : List.of(Kind.AUDIT, Kind.SNAPSHOT, Kind.RESTORE, Kind.FINAL_BANK)) {
      List<TxnRecord> history =
          List.of(
              bank(kind, Outcome.OK, 0), bank(kind, Outcome.FAILED, 1), bank(kind, Outcome.OK, 1));
      assertThat(TxnFindings.of(history, 1).violations())
          .singleElement()
          .satisfies(violation -> assertThat(violation.message()).contains("line 3 found 32001"));
    }
  }

  @Test
  void aPlainSumOrCountMustBeExact() {
    List<TxnRecord> history =
        List.of(
            result(Kind.SUM, Outcome.OK, TxnBankWorkload.TOTAL),
            result(Kind.SUM, Outcome.OK, TxnBankWorkload.TOTAL - 1),
            result(Kind.COUNT, Outcome.OK, TxnBankWorkload.COINS),
            result(Kind.COUNT, Outcome.FAILED, 0),
            result(Kind.COUNT, Outcome.OK, TxnBankWorkload.COINS + 1));

    assertThat(TxnFindings.of(history, 1).violations())
        .satisfiesExactly(
            sum -> assertThat(sum.message()).contains("line 2 found [31999], not 32000"),
            count -> assertThat(count.message()).contains("line 5 found [17], not 16"));
    assertThat(TxnFindings.of(history.subList(3, 4), 1).lacking()).contains("counts");
  }

  private static TxnRecord result(Kind kind, Outcome outcome, long number) {
    return new TxnRecord(kind, 0, 1, outcome, "", Map.of("all", List.of(number)), Map.of(), 0);
  }

  @Test
  void whatNeverSucceededIsNamed() {
    assertThat(TxnFindings.of(List.of(), 2).lacking())
        .containsExactly("transactions across shards", "snapshots");
    TxnRecord snapshot = bank(Kind.SNAPSHOT, Outcome.OK, 0);
    assertThat(TxnFindings.of(List.of(snapshot), 1).lacking()).isEmpty();
    var across = new TxnRecord(Kind.TRANSFER, 0, 1, Outcome.OK, "", Map.of(), snapshot.reads(), 2);
    assertThat(TxnFindings.of(List.of(snapshot, across), 2).lacking()).isEmpty();
  }
}
