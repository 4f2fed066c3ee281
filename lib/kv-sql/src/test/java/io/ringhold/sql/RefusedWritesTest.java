package io.ringhold.sql;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A write with a likely mistake changes nothing, and the advice in its error works.
class RefusedWritesTest {
  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("ada", "{\"name\":\"Ada\",\"zip\":99501,\"on\":\"true\",\"tags\":[1],\"home\":null}");
    store.put("bob", "{\"name\":\"Bob\",\"zip\":\"10115\",\"on\":false,\"tags\":\"[1]\"}");
    store.put("coupon", "{\"\\u0076alue\":3,\"Version\":1,\"expires_at\":9}");
    store.put("sess_1", "{}");
    store.put("sessions/keep", "{}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          DELETE FROM t WHERE $ IS NULL                           ~ emial            ~ OPTIONAL(emial)          ~ 5
          DELETE FROM t WHERE $ IS NULL                           ~ value.emial      ~ OPTIONAL(emial)          ~ 5
          DELETE FROM t WHERE COALESCE($, 0) = 0                  ~ "e-mail"."in"    ~ OPTIONAL("e-mail"."in")  ~ 5
          DELETE FROM t WHERE $ IS NULL                           ~ value.key        ~ OPTIONAL(value.key)      ~ 5
          DELETE FROM t WHERE name = 'Ada' OR $ = 'Bob'           ~ nmae             ~ OPTIONAL(nmae)           ~ 1
          UPDATE t SET name = 'x' WHERE $ IS NULL                 ~ nmae             ~ OPTIONAL(nmae)           ~ 5
          UPDATE t SET name = $ WHERE key = 'ada'                 ~ "Eve"            ~ OPTIONAL(Eve)            ~ 1
          UPDATE t SET n = $ + 1 WHERE key = 'ada'                ~ n                ~ OPTIONAL(n)              ~ 1
          UPDATE t SET home = 1 WHERE $ IS NULL                   ~ home.ctiy        ~ OPTIONAL(home.ctiy)      ~ 5
          UPDATE t SET $ = 15 WHERE key = 'coupon'                ~ value            ~ t.value                  ~ 1
          UPDATE t SET $ = 15 WHERE key = 'coupon'                ~ "VALUE"          ~ value.value              ~ 1
          UPDATE t SET $ = NULL WHERE TRUE                        ~ expires_at       ~ t.expires_at             ~ 5
          DELETE FROM t WHERE $ < 3                               ~ version          ~ t.version                ~ 2
          DELETE FROM "a-b" WHERE $ < 3                           ~ version          ~ "a-b".version            ~ 2
          DELETE FROM t WHERE $ < 3                               ~ version          ~ value.version            ~ 1
          UPDATE t SET old = $ WHERE key = 'coupon'               ~ value            ~ value.value              ~ 1
          INSERT INTO t (key, owner, $) VALUES ('c', 'shop', 5)   ~ value            ~ value.value              ~ 1
          UPDATE t SET owner = 'shop', $ = 5 WHERE key = 'ada'    ~ value            ~ value.value              ~ 1
          DELETE FROM t WHERE $ AND zip <> '99501'                ~ TRUE             ~ TYPE(zip) = 'text'       ~ 1
          DELETE FROM t WHERE zip NOT IN (1, 2) AND $             ~ TRUE             ~ TYPE(zip) = 'number'     ~ 1
          DELETE FROM t WHERE NOT (zip = 1) AND $                 ~ TRUE             ~ TYPE(zip) = 'number'     ~ 1
          DELETE FROM t WHERE NOT "on" AND $                      ~ TRUE             ~ TYPE("on") <> 'text'     ~ 1
          DELETE FROM t WHERE tags = '[1]' AND $                  ~ TRUE             ~ TYPE(tags) = 'text'      ~ 1
          UPDATE t SET far = zip > 5 WHERE $                      ~ TRUE             ~ TYPE(zip) = 'number'     ~ 1
          DELETE FROM t WHERE key LIKE $                          ~ 'sess_%'         ~ 'sess!_%' ESCAPE '!'     ~ 1
          DELETE FROM t WHERE key LIKE $                          ~ 'sess_%'         ~ 'sess_%' ESCAPE '!'      ~ 2
          DELETE FROM t WHERE key NOT LIKE $                      ~ 'sess\\_%'       ~ 'sess!_%' ESCAPE '!'     ~ 4
          UPDATE t SET n = 1 WHERE key LIKE $                     ~ 'sess_' || '%'   ~ 'sess!_%' ESCAPE '!'     ~ 1
          """)
  void theAdviceWorks(String statement, String mistake, String advice, int changed)
      throws Exception {
    String shown = advice.replaceFirst("'sess.*%' | (=|<>) .*", "").replace("\"on\"", "on");
    for (int rowsPerCall : List.of(1, 100)) {
      assertRefused(statement.replace("$", mistake), rowsPerCall, shown);
    }

    assertThat(store.run(statement.replace("$", advice))).isEqualTo("" + changed);
    assertThat(store.notices).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          UPDATE t SET x = 0 WHERE x IS NULL                            ~ 5
          UPDATE t SET X = 0, y = 1 WHERE value.x IS NULL               ~ 5
          UPDATE t SET n = COALESCE(n, 0) + 1 WHERE key = 'ada'         ~ 1
          UPDATE t SET n = 0 WHERE n IS NULL OR n < 0                   ~ 5
          DELETE FROM t WHERE OPTIONAL(n) IS NULL OR n < 0              ~ 5
          UPDATE t SET job.owner = 'me' WHERE job IS NULL               ~ 5
          UPDATE t SET value = '{}', owner = 'shop' WHERE key = 'ada'   ~ 1
          DELETE FROM t WHERE key = 'ada' AND version = 1               ~ 1
          DELETE FROM t WHERE key IN (5, 'ada')                         ~ 1
          DELETE FROM t WHERE zip = 99501 AND name = 'Ada'              ~ 1
          DELETE FROM t WHERE key LIKE 'sess_%' AND LENGTH(key) = 6     ~ 1
          DELETE FROM t WHERE key LIKE 'sess_1%'                        ~ 1
          """)
  void aWriteThatCanMeanOnlyOneThingRuns(String statement, int changed) throws Exception {
    assertThat(store.run(statement, 1)).containsExactly(List.of(new Value.Int(changed)));
    assertThat(store.notices).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM t WHERE emial IS NOT NULL",
        "DELETE FROM t WHERE key = 'ada' AND zip <> '99501'",
        "DELETE FROM t WHERE key = 'ada' AND zip != '99501'",
        "DELETE FROM t WHERE key = 'ada' AND NOT zip = '99501'",
        "DELETE FROM t WHERE key = 'ada' AND (zip = '99501') = FALSE",
        "DELETE FROM t WHERE key = 'ada' AND zip NOT IN (1, '99501')",
        "DELETE FROM t WHERE key = 'ada' AND zip NOT BETWEEN '1' AND '2'",
        "DELETE FROM t WHERE key = 'ada' AND tags <> '[1] '",
        "DELETE FROM t WHERE key = 5",
        "UPDATE t SET n = 1 WHERE version = 99"
      })
  void aWriteThatMatchesNoRowGetsOnlyANotice(String statement) throws Exception {
    assertThat(store.run(statement)).isEqualTo("0");
    assertThat(store.notices).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          DELETE FROM t WHERE key LIKE 'n_%'                       ~ ESCAPE
          DELETE FROM t WHERE key LIKE 'n%' AND emial IS NULL      ~ OPTIONAL(emial)
          DELETE FROM t WHERE key LIKE 'n%' AND n <> 1             ~ TYPE(n)
          UPDATE t SET value = 1 WHERE key LIKE 'n%'               ~ value.value
          UPDATE t SET n = n + 1 WHERE key LIKE 'n%'               ~ needs numbers
          """)
  void aWriteTooLargeToBeAtomicIsCheckedToItsLastRow(String statement, String advice) {
    IntStream.range(0, 1_300).forEach(i -> store.put("n_" + i, "{\"n\":0}"));
    store.put("nz", "{\"n\":\"0\",\"value\":1}");
    for (int rowsPerCall : List.of(100, 5_000)) {
      assertRefused(statement, rowsPerCall, advice);
    }
  }

  @Test
  void aMemberThatOnlyTheLastRowHasIsNoMistake() throws Exception {
    IntStream.range(0, 1_300).forEach(i -> store.put("n" + i, "{}"));
    store.put("nz", "{\"keep\":1}");
    assertThat(store.run("DELETE FROM t WHERE key LIKE 'n%' AND keep IS NULL", 100))
        .containsExactly(List.of(new Value.Int(1_300)));
    assertThat(store.notices).singleElement().asString().contains("not atomic");
  }

  @Test
  void everyNameIsChecked() {
    List<String> names = IntStream.range(0, 70).mapToObj("m%d"::formatted).toList();
    store.put("wide", names.stream().map("\"%s\":1"::formatted).collect(joining(",", "{", "}")));
    assertRefused(
        "DELETE FROM t WHERE %s > 0 OR emial IS NULL".formatted(String.join("+", names)),
        1,
        "emial");
  }

  @Test
  void aRowTooDeepToInspectExcusesNothing() {
    store.put("deep", "{\"value\":" + "[".repeat(200) + "]".repeat(200) + "}");
    assertRefused("DELETE FROM t WHERE key <> 'deep' AND emial IS NULL", 1, "emial");
    assertRefused("UPDATE t SET value = 1 WHERE key = 'deep'", 1, "value.value");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRowThatIsReadAgainAfterAConflictIsCheckedAgain(boolean isAtomic) {
    var contended =
        new MemoryStore() {
          @Override
          boolean holds(Change change) {
            if (change.ifVersion() == 1) {
              put("a", "{\"value\":1}");
            }
            return super.holds(change);
          }
        };
    contended.hasTransactions = isAtomic;
    contended.put("a", "{}");
    contended.put("b", "{}");

    assertThatThrownBy(() -> contended.run("UPDATE t SET value = 15 WHERE TRUE"))
        .hasMessageContaining("value.value");

    assertThat(contended.entries.firstEntry().getValue().value().text()).contains("value");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          INSERT INTO t (key, a, A) VALUES ('c', 1, 2)            ~ named twice
          UPDATE t SET a.b = 1, a = JSON('{}') WHERE TRUE         ~ Name a first
          UPDATE t SET name.first = 'A' WHERE key = 'ada'         ~ member name of key 'ada'
          """)
  void noAssignmentIsLost(String statement, String why) {
    assertRefused(statement, 1, why);
  }

  @Test
  void aNullMemberBecomesAnObject() throws Exception {
    store.run("UPDATE t SET home.city = 'X' WHERE key = 'ada'");
    assertThat(store.run("SELECT home FROM t WHERE key = 'ada'")).isEqualTo("{\"city\":\"X\"}");
  }

  @Test
  void noUpdateMakesARowThatCannotBeReadAgain() {
    String deepest = "[".repeat(100) + "]".repeat(100);
    assertRefused("UPDATE t SET a = JSON('%s') WHERE TRUE".formatted(deepest), 1, "nested");
    store.put(
        "wide",
        IntStream.range(0, 10_000)
            .mapToObj("\"m%d\":1"::formatted)
            .collect(joining(",", "{", "}")));
    assertRefused("UPDATE t SET more = 1 WHERE key = 'wide'", 1, "entries");
  }

  private void assertRefused(String statement, int rowsPerCall, String words) {
    assertThatThrownBy(() -> store.run(statement, rowsPerCall))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining(words)
        .message()
        .as("the server shortens longer messages")
        .hasSizeLessThanOrEqualTo(400);
    assertThat(store.writes).isEmpty();
  }
}
