package io.ringhold.sql;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AtomicStatementsTest {
  private static final String INCREMENT = "UPDATE t SET n = n + 1 WHERE n < 10";
  private static final Sql.Call CALL = new Sql.Call(INCREMENT, List.of(), "");

  private final MemoryStore store = new MemoryStore();

  @ParameterizedTest
  @ValueSource(ints = {300, 1_000, 5_000})
  void aThousandRowsAreOneWriteHoweverManyCallsFindThem(int rowsPerCall) throws Exception {
    fill(store, 1_000, "");
    store.put("later", "{\"n\":10}");

    assertThat(store.run(INCREMENT, rowsPerCall)).containsExactly(List.of(new Value.Int(1_000)));

    assertThat(store.writes).containsExactly(1_000);
    assertThat(store.notices).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1001, 0, 5000",
    "1001, 0, 300",
    "1500, 0, 300",
    "8, 500000, 5000",
    "8, 500000, 1",
    "7, 500000, 4"
  })
  void aLargerStatementChangesEachRowOnceAndSaysSo(int rows, int padding, int rowsPerCall)
      throws Exception {
    fill(store, rows, "x".repeat(padding));
    assertRowByRow(rows, rowsPerCall, "more than 1,000 rows or 3 MiB");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void withoutTransactionsAStatementSaysThatItWasNotAtomic(int rowsPerCall) throws Exception {
    store.hasTransactions = false;
    fill(store, 3, "");
    assertRowByRow(3, rowsPerCall, "feature level 11");

    store.run("DELETE FROM t WHERE key = 'k0001'");
    assertThat(store.notices).as("one row").isEmpty();
  }

  @Test
  void rowsThatTheLastCallCouldNotReadAgainAreNotCarried() throws Exception {
    store.rowsAgainMax = 3;
    fill(store, 9, "");
    assertRowByRow(9, 2, "quota");
  }

  @Test
  void keysThatWouldNotFitIntoARequestAreNotCarried() throws Exception {
    IntStream.range(0, 700).forEach(i -> store.put(i + "k".repeat(4_000), "{\"n\":0}"));
    assertRowByRow(700, 600, "several calls");
  }

  private void assertRowByRow(int rows, int rowsPerCall, String cause) throws Exception {
    assertThat(store.run(INCREMENT, rowsPerCall)).containsExactly(List.of(new Value.Int(rows)));
    assertThat(store.notices).singleElement().asString().contains("not atomic", cause);
    assertThat(store.writes).hasSize(rows);
    assertThat(store.run("SELECT MIN(n), MAX(n) FROM t")).isEqualTo("1|1");
  }

  @Test
  void anInsertOfAKeyThatExistsInsertsNothing() throws Exception {
    store.put("b", "old");
    assertThatThrownBy(() -> store.run("INSERT INTO t VALUES ('a', 1), ('b', 1), ('c', 1)"))
        .hasMessageContaining("key 'b' exists");
    assertThat(store.writes).isEmpty();
  }

  @Test
  void aLargerInsertSaysThatItWasNotAtomic() throws Exception {
    String rows = IntStream.range(0, 1_001).mapToObj("(%d, 1)"::formatted).collect(joining(","));
    assertThat(store.run("INSERT INTO t VALUES " + rows)).isEqualTo("1001");
    assertThat(store.notices).singleElement().asString().contains("not atomic");
  }

  @Test
  void aRowThatFailsInALaterCallLeavesAllUnchanged() {
    fill(store, 30, "");
    store.put("last", "plain");
    assertThatThrownBy(() -> store.run("UPDATE t SET n = 1 WHERE TRUE", 4))
        .hasMessageContaining("no JSON object");
    assertThat(store.writes).isEmpty();
  }

  @Test
  void afterAConflictAllRowsAreJudgedAgain() throws Exception {
    var contended =
        new MemoryStore() {
          int retries;

          @Override
          boolean holds(Change change) {
            if (change.ifVersion() == 1) {
              put("k0000", "{\"n\":5}");
              put("k0001", "{\"n\":7}");
              put("k0002", "{\"n\":10}");
              entries.remove(Bytes.utf8("k0003"));
            }
            return super.holds(change);
          }

          @Override
          public void awaitRetry() {
            retries++;
          }
        };
    fill(contended, 5, "");

    assertThat(contended.run(INCREMENT)).isEqualTo("3");

    assertThat(contended.retries).isEqualTo(1);
    assertThat(contended.writes).containsExactly(3);
    assertThat(contended.run("SELECT n FROM t")).isEqualTo("6; 8; 10; 1");
  }

  @Test
  void theCursorOfAnOlderNodeGoesOnRowByRow() throws Exception {
    fill(store, 3, "");
    byte[] ours = Base64.getUrlDecoder().decode(withIsolation("k0001"));
    int isolation = 1 + Integer.BYTES + Long.BYTES + Integer.BYTES;

    Sql.Result rest =
        goOn(Base64.getUrlEncoder().encodeToString(Arrays.copyOf(ours, ours.length - isolation)));

    assertThat(rest.changed()).isEqualTo(2);
    assertThat(rest.notices()).singleElement().asString().contains("not atomic");
  }

  @Test
  void aForgedCursorChangesNoRowTwiceAndNoneThatDoesNotMatch() throws Exception {
    store.put("a", "{\"n\":10}");
    store.put("b", "{\"n\":0}");
    String[] tooMany =
        IntStream.range(0, 1_001).mapToObj("a%04d"::formatted).toArray(String[]::new);
    for (String forged :
        List.of(
            withIsolation("c", "b", "b"),
            withIsolation("b", "b"),
            withIsolation("c", ""),
            withIsolation("c", tooMany))) {
      assertThatThrownBy(() -> goOn(forged)).hasMessageContaining("does not belong");
    }
    assertThat(goOn(withIsolation("c", "a", "absent")).changed()).isZero();
    assertThat(store.writes).isEmpty();
  }

  private static String withIsolation(String position, String... keys) {
    var matches = new IsolationState.Matches(Stream.of(keys).map(Bytes::utf8).toList(), 0);
    return new Cursor(Bytes.utf8(position), 0, List.of(), new BitSet(), matches).encode(CALL);
  }

  private Sql.Result goOn(String cursor) throws InterruptedException {
    return Sql.run(new Sql.Call(INCREMENT, List.of(), cursor), _ -> store);
  }

  private static void fill(MemoryStore store, int rows, String padding) {
    for (int i = 0; i < rows; i++) {
      store.put("k%04d".formatted(i), "{\"n\":0,\"padding\":\"" + padding + "\"}");
    }
  }
}
