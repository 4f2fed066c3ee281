package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each call reads one row, and a transfer comes between the calls.
class SnapshotTest {
  private static final String SUM = "SELECT SUM(n) FROM t WHERE key IN ('a', 'b')";

  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("a", "{\"n\":1}");
    store.put("b", "{\"n\":2}");
  }

  @ParameterizedTest
  @CsvSource({",,3", "true,true,3", "true,,3", ",false,3", "false,false,4", "false,,4"})
  void aStatementContinuesAsItBegan(@Nullable Boolean first, @Nullable Boolean next, long sum)
      throws Exception {
    String cursor = call(SUM, "", first).cursor();
    transfer();

    Sql.Result last = call(SUM, cursor, next);

    assertThat(last.rows()).containsExactly(List.of(new Value.Int(sum)));
    assertThat(last.snapshot()).isEqualTo(sum == 3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT COUNT(*) FROM t                    ~ true
          SELECT n FROM t GROUP BY n                ~ true
          SELECT DISTINCT n FROM t                  ~ true
          SELECT n FROM t ORDER BY n                ~ true
          SELECT n FROM t ORDER BY key DESC         ~ true
          SELECT n FROM t                           ~ false
          SELECT SUM(n) FROM t WHERE key = 'a'      ~ false
          SELECT SUM(n) FROM t WHERE key < ''       ~ false
          EXPLAIN SELECT SUM(n) FROM t              ~ false
          DELETE FROM t WHERE TRUE                  ~ false
          """)
  void whatSumsUpOrSortsManyKeysReadsOneByDefault(String statement, boolean reads)
      throws Exception {
    assertThat(call(statement, "", null).snapshot()).isEqualTo(reads);
    assertThat(store.snapshots).hasSize(reads ? 1 : 0);
  }

  @Test
  void aKeyspaceWithoutSnapshotsIsReadWithoutOne() throws Exception {
    store.hasSnapshots = false;
    assertThat(store.run(SUM, 1)).containsExactly(List.of(new Value.Int(3)));
    assertThat(store.snapshots).isEmpty();
  }

  @Test
  void aSnapshotCannotBeDemandedHalfway() throws Exception {
    String cursor = call(SUM, "", false).cursor();
    assertThatThrownBy(() -> call(SUM, cursor, true)).hasMessageContaining("first call");
  }

  @ParameterizedTest
  @ValueSource(strings = {SUM, "SELECT n FROM t WHERE n > 1 ORDER BY key"})
  void aStatementWithoutRowsSoFarBeginsAgainWhenItsSnapshotEnds(String select) throws Exception {
    String cursor = call(select, "", null).cursor();
    transfer();
    store.endSnapshots();

    Sql.Result last = call(select, call(select, cursor, null).cursor(), null);

    assertThat(last.rows()).containsExactly(List.of(new Value.Int(3)));
    assertThat(last.snapshot()).isTrue();
  }

  @Test
  void itBeginsAgainThreeTimesInAllItsCalls() {
    assertThatThrownBy(
            () -> {
              String cursor = "";
              for (int calls = 0; calls < 10; calls++) {
                cursor = call(SUM, cursor, null).cursor();
                store.endSnapshots();
              }
            })
        .isSameAs(store.snapshotEnded);
    assertThat(store.snapshots).hasSize(4);
  }

  @Test
  void aStatementThatHasDeliveredRowsGetsTheError() throws Exception {
    String select = "SELECT n FROM t ORDER BY key";
    String cursor = call(select, "", null).cursor();
    store.endSnapshots();
    assertThatThrownBy(() -> call(select, cursor, null)).isSameAs(store.snapshotEnded);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPSERT INTO t VALUES ('a', 1)",
        "UPDATE t SET n = 1 WHERE TRUE",
        "DELETE FROM t WHERE TRUE"
      })
  void aStatementThatWritesIsRefused(String statement) {
    assertThatThrownBy(() -> call(statement, "", true)).hasMessageContaining("only a SELECT");
    assertThat(store.writes).isEmpty();
  }

  private void transfer() {
    store.put("a", "{\"n\":0}");
    store.put("b", "{\"n\":3}");
  }

  private Sql.Result call(String statement, String cursor, @Nullable Boolean snapshot)
      throws InterruptedException {
    return store.call(new Sql.Call(statement, List.of(), cursor, snapshot), 1);
  }
}
