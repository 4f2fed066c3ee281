package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonValuesTest {
  private final MemoryStore store = new MemoryStore();

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          ["red","blue"]              ~ [ "r\\u0065d",\t"blue" ]
          {"a":1,"b":{"c":[],"d":2}}  ~ {"b": {"d": 2, "c": [ ]}, "\\u0061": 1}
          [150, 0, 0.5, -1]           ~ [1.50e2, -0.0, 5E-1, -1.000]
          [1e999999999]               ~ [10e999999998]
          ["😀/"]                     ~ ["\\ud83d\\ude00\\/"]
          {"a":2}                     ~ {"a":1,"a":2}
          """)
  void spellingsOfOneValueAreEqual(String one, String other) throws Exception {
    fill(List.of(one, other));

    assertThat(store.run("SELECT key FROM t WHERE x = JSON(?)", Value.of(one))).isEqualTo("A; B");
    assertThat(store.run("SELECT key FROM t WHERE value = JSON(?)", Value.of(record(other))))
        .isEqualTo("A; B");
    assertThat(store.run("SELECT COUNT(*) FROM t GROUP BY x", 1))
        .containsExactly(List.of(new Value.Int(2)));
    assertThat(store.run("SELECT DISTINCT x FROM t")).isEqualTo(one);
    assertThat(store.run("DELETE FROM t WHERE x <> JSON(?)", Value.of(one))).isEqualTo("0");
  }

  @Test
  void differentValuesAreSortedAndNotGrouped() throws Exception {
    List<String> ascending =
        List.of(
            """
            null 2 "[3]" "z" [] [null] [false] [true] [-1e200] [-10] [-1.5] [-1] [-1e-200] [0] \
            [1e-200] [0.1] [1] [1,0] [1.5] [3] [10] [12000000000000000001] [12000000000000000002] \
            [1e200] [""] ["","a"] ["\\u0000"] ["1"] ["a"] ["a","b"] ["ab"] [[]] [[],1] [[1]] \
            [{}] {} {"":1} {"A":1} {"a":1} {"b":null,"a":1} {"a":2}\
            """
                .split(" "));
    fill(ascending.reversed());

    for (String select : List.of("SELECT x FROM t ORDER BY x", "SELECT DISTINCT x FROM t")) {
      assertThat(store.run(select, 5))
          .map(row -> row.getFirst().json().toString())
          .isEqualTo(ascending);
    }
  }

  @Test
  void aBooleanIsNotGroupedWithANumber() throws Exception {
    fill(List.of("true", "1", "1.0", "false", "0", "true"));
    assertThat(store.run("SELECT x, COUNT(*) FROM t GROUP BY x", 1))
        .map(row -> row.getFirst().json() + "|" + row.getLast().json())
        .containsExactlyInAnyOrder("true|2", "1|2", "false|1", "0|1");
  }

  @Test
  void typeNamesEachKind() throws Exception {
    fill(List.of("null", "true", "1.5", "\"a\"", "[]", "{}"));
    assertThat(store.run("SELECT TYPE(x) FROM t"))
        .isEqualTo("null; boolean; number; text; array; object");
  }

  private void fill(List<String> values) {
    IntStream.range(0, values.size())
        .forEach(i -> store.put(Character.toString('A' + i), record(values.get(i))));
  }

  private static String record(String x) {
    return "{\"x\":" + x + "}";
  }
}
