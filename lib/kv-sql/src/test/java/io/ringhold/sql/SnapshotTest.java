package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotTest {
  private static final String SUM = "SELECT SUM(n) FROM t WHERE key IN ('a', 'b')";

  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("a", "{\"n\":1}");
    store.put("b", "{\"n\":2}");
  }

  @Test
  void theCursorCarriesTheSnapshot() throws Exception {
    String cursor = call(SUM, "", true).cursor();
    store.put("b", "{\"n\":100}");

    Sql.Result last = call(SUM, cursor, true);

    assertThat(last.rows()).containsExactly(List.of(new Value.Int(3)));
    assertThat(last.snapshot()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allCallsAskForItOrNone(boolean first) throws Exception {
    String cursor = call(SUM, "", first).cursor();
    assertThatThrownBy(() -> call(SUM, cursor, !first)).hasMessageContaining("with all calls");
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

  private Sql.Result call(String statement, String cursor, boolean snapshot)
      throws InterruptedException {
    return Sql.run(
        new Sql.Call(statement, List.of(), cursor, snapshot), _ -> store, new CallBudget(1));
  }
}
