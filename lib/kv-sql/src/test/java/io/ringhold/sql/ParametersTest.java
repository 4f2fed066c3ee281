package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParametersTest {
  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() throws Exception {
    store.run("INSERT INTO t (key, n) VALUES ('a/1', 1), ('a/2', 2), ('b/1', 3)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"O'Brien", "' OR ''='", "\\'; --", "?", "\"n\"", "007", "NULL", "\0😀\n"})
  void aTextStaysAText(String text) throws Exception {
    Value value = Value.of(text);
    store.run("INSERT INTO t (key, name) VALUES (?, ?)", value, value);
    assertThat(store.run("SELECT name FROM t WHERE key = ?", value)).isEqualTo(text);
    assertThat(store.run("DELETE FROM t WHERE name = ?", value)).isEqualTo("1");
  }

  @Test
  void theSameTextPastedIntoTheStatementDeletesEverything() throws Exception {
    store.run("UPDATE t SET name = 'Ada' WHERE TRUE");
    assertThat(store.run("DELETE FROM t WHERE name = '' OR ''=''")).isEqualTo("3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT ?, '?', n FROM t WHERE n > ? LIMIT ? -- ?  ~ ["x", 1, 1]            ~ x|?|2           ~ 2
          SELECT n FROM t WHERE key IN (?, ?)               ~ ["b/1", "a/1"]         ~ 1; 3            ~ 2
          SELECT n FROM t WHERE key BETWEEN ? AND ?         ~ ["a/2", "b"]           ~ 2               ~ 1
          SELECT n FROM t WHERE key = 'a/' || ?             ~ [2]                    ~ 2               ~ 1
          SELECT n FROM t WHERE key LIKE ? || '%'           ~ ["b"]                  ~ 3               ~ 1
          SELECT n FROM t WHERE key LIKE ? ESCAPE '!'       ~ ["b/_"]                ~ 3               ~ 1
          SELECT -?, ?, ? IS NULL, ? FROM t LIMIT 1         ~ [1, 1.10, null, [1]]   ~ -1|1.10|true|[1] ~ 1
          SELECT n / ? AS h, SUM(?) FROM t GROUP BY h       ~ [2, 5]                 ~ 0|5; 1|10       ~ 3
          UPDATE t SET n = n + ?, m = ? WHERE ? = key       ~ [1, true, "a/1"]       ~ 1               ~ 1
          """)
  void aParameterWorksLikeAConstant(String statement, String parameters, String rows, int read)
      throws Exception {
    assertThat(store.run(statement, values(parameters))).isEqualTo(rows);
    assertThat(store.rowsRead).isEqualTo(read);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          DELETE FROM t WHERE key = ?     ~ []    ~ has 1, and got 0
          DELETE FROM t WHERE key = '?'   ~ ["a"] ~ outside of quotes
          DELETE FROM t WHERE key = $1    ~ ["a"] ~ without a name or number
          DELETE FROM t WHERE key = ?1    ~ ["a"] ~ without a name or number
          DELETE FROM t WHERE key = :key  ~ ["a"] ~ without a name or number
          DELETE FROM ? WHERE TRUE        ~ ["t"] ~ syntax error
          UPDATE t SET ? = 1 WHERE TRUE   ~ ["n"] ~ syntax error
          SELECT * FROM t LIMIT ?         ~ ["1"] ~ whole number
          SELECT * FROM t LIMIT ?         ~ [-1]  ~ whole number
          """)
  void aRefusalSaysWhy(String statement, String parameters, String why) {
    assertThatThrownBy(() -> store.run(statement, values(parameters))).hasMessageContaining(why);
  }

  @Test
  void aJoinedTextWithoutParametersSparesIntegerKeys() throws Exception {
    store.run("INSERT INTO t (key, n) VALUES (12, 4)");
    assertThat(store.run("SELECT key FROM t WHERE key >= 'b/' || '1'")).isEqualTo("b/1");
  }

  @Test
  void parametersHaveALimit() throws Exception {
    String largest = "x".repeat(256 << 10);
    String upsert = "UPSERT INTO t VALUES ('k', ?)";
    assertThat(store.run(upsert, Value.of(largest))).isEqualTo("1");
    assertThatThrownBy(() -> store.run(upsert, Value.of(largest + "x")))
        .hasMessageContaining("256 KiB");
  }

  @Test
  void aCursorWorksOnlyWithItsParameters() throws Exception {
    String sum = "SELECT SUM(?) FROM t WHERE n < ?";
    var first = new Sql.Call(sum, List.of(values("[1, 40]")), "");
    String cursor = Sql.run(first, _ -> store, new CallBudget(1)).cursor();
    assertThat(Sql.run(new Sql.Call(sum, first.parameters(), cursor), _ -> store).rows())
        .containsExactly(List.of(values("[3]")));
    assertThatThrownBy(
            () -> Sql.run(new Sql.Call(sum, List.of(values("[2, 30]")), cursor), _ -> store))
        .hasMessageContaining("does not belong");
  }

  private static Value[] values(String json) {
    return JsonText.parse(Bytes.utf8(json)).elements().stream()
        .map(Value::of)
        .toArray(Value[]::new);
  }
}
