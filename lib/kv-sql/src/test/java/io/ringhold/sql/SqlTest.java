package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SqlTest {
  private final MemoryStore store = new MemoryStore();

  @Test
  void integerKeysAreInTheirOrderAndApartFromTexts() throws Exception {
    store.run(
        "INSERT INTO default VALUES (10, 'ten'), (-1, 'minus'), (2, 'two'), ('8 bytes!', 'text')");
    assertThat(store.run("SELECT key, value FROM default WHERE key < 99"))
        .isEqualTo("-1|minus; 2|two; 10|ten");
    assertThat(store.run("select key from default where key between -1 and 2 order by key desc;"))
        .isEqualTo("2; -1");
    assertThat(store.rowsRead).isEqualTo(2);
    assertThat(store.run("SELECT key FROM default GROUP BY key HAVING key > 'z'"))
        .isEqualTo(store.run("SELECT key FROM default WHERE key > 'z'"))
        .isEqualTo("-1; 2; 10");
  }

  @Test
  void explainShowsWhatIsRead() throws Exception {
    assertThat(
            store.run(
                "EXPLAIN DELETE FROM t WHERE (key LIKE 'p%' OR key IN ('a', 7) OR key BETWEEN 9 AND 256) AND size > 1"))
        .startsWith(
            "get key 'a'; scan key >= 'p' and key < 'q'; get key 7; scan key >= 9 and key <= 256; delete");
    assertThat(store.run("EXPLAIN SELECT * FROM t WHERE key = 'a' OR size = 1"))
        .startsWith("scan the whole keyspace");
  }

  @ParameterizedTest
  @ValueSource(strings = {"!", "\\", "é", "😀", "''", "_"})
  void anEscapedWildcardIsPartOfThePrefix(String escape) throws Exception {
    List.of("sess_1", "sess_2", "sessions/keep", "sessXkeep").forEach(key -> store.put(key, "v"));
    String delete =
        "DELETE FROM t WHERE key LIKE 'sess!_%' escape '!' AND key <> 'sess_2'"
            .replace("!", escape);
    assertThat(store.run("EXPLAIN " + delete)).startsWith("scan key >= 'sess_' and key < 'sess`'");
    store.run(delete);
    assertThat(store.run("SELECT key FROM t")).isEqualTo("sessXkeep; sess_2; sessions/keep");
  }

  @Test
  void escapeCanBeAName() throws Exception {
    store.put("5%!", "{\"escape\": \"_!%!!\"}");
    assertThat(store.run("SELECT escape FROM t WHERE key LIKE escape ESCAPE '!'"))
        .isEqualTo("_!%!!");
  }

  @Test
  void anUpdateKeepsWhatItDoesNotName() throws Exception {
    store.put(
        "k", "{\"Big\": 1.10000000000000000000001, \"Version\": \"v\", \"Home\": {\"city\": 1}}");
    store.run("UPDATE t SET expires_at = 4000000000000 WHERE key = 'k'");
    store.run(
        "UPDATE t SET home.city = value.version, tags = JSON('[1]'), \"a.b\" = TRUE WHERE key = 'k'");
    assertThat(store.run("SELECT * FROM t"))
        .isEqualTo(
            "k|{\"Big\":1.10000000000000000000001,\"Version\":\"v\",\"Home\":{\"city\":\"v\"},\"tags\":[1],\"a.b\":true}|3|4000000000000");
  }

  @Test
  void aConcurrentWriteIsNotLost() throws Exception {
    assertThat(withRival("UPDATE t SET n = n + 1 WHERE key = 'k'", true))
        .isEqualTo("1 changed, n = 11");
    assertThat(withRival("DELETE FROM t WHERE n = 0", true)).isEqualTo("0 changed, n = 10");
    assertThat(withRival("UPDATE t SET n = n + 1 WHERE key = 'k'", false))
        .as("without conditions")
        .isEqualTo("1 changed, n = 1");
  }

  private static String withRival(String statement, boolean checksVersions) throws Exception {
    var contended =
        new MemoryStore() {
          @Override
          boolean holds(Change change) {
            if (change.ifVersion() == 1) {
              put("k", "{\"n\":10}");
            }
            return !checksVersions || super.holds(change);
          }
        };
    contended.put("k", "{\"n\":0}");
    return contended.run(statement) + " changed, n = " + contended.run("SELECT n FROM t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT * FROM a JOIN b ON a.key = b.key          ~ JOIN is not supported
          SELECT * FROM a, b                               ~ must have the form
          SELECT * FROM a WHERE key IN (SELECT key FROM b) ~ subqueries
          SELECT COUNT(DISTINCT n) FROM t                  ~ not supported
          SELECT n, COUNT(*) FROM t                        ~ GROUP BY
          SELECT * FROM t LIMIT 1, 2                       ~ one whole number
          SELECT * FROM t WHERE COUNT(*) > 1               ~ HAVING
          SELECT * FROM t WHERE key = ''; DELETE FROM t    ~ one statement at a time
          SELECT * FROM t WHERE key = 'it                  ~ not closed
          SELECT key1                                      ~ FROM default
          DELETE FROM t                                    ~ WHERE TRUE
          DELETE FROM t WHRE key = 'a'                     ~ syntax error
          DELETE FROM t WHERE TRUE LIMIT 0                 ~ must have the form
          UPDATE t SET n = 1 WHERE TRUE                    ~ no JSON object
          UPDATE t SET value = hello WHERE TRUE            ~ single quotes
          UPDATE t SET value = value + 1 WHERE TRUE        ~ needs numbers
          UPDATE t SET expires_at = 60 WHERE TRUE          ~ NOW() + 60000
          INSERT INTO t VALUES ('k', 'new')                ~ exists already
          INSERT INTO t VALUES ('a', 1), ('a', 2)          ~ two rows
          DELETE FROM t WHERE t.email IS NULL              ~ leave the keyspace out
          DELETE FROM t WHERE key LIKE '%' ESCAPE '!!'     ~ one character
          DELETE FROM t WHERE key LIKE '%' ESCAPE ''       ~ one character
          DELETE FROM t WHERE key LIKE '%!' ESCAPE '!'     ~ Write it twice
          DELETE FROM t WHERE key = 'k' ESCAPE '!'         ~ syntax error
          DROP TABLE t                                     ~ kv keyspace
          """)
  void aRefusalSaysWhyAndChangesNothing(String statement, String why) throws Exception {
    store.put("k", "plain");
    assertThatThrownBy(() -> store.run(statement))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining(why);
    assertThat(store.run("SELECT * FROM t")).isEqualTo("k|plain|1|");
  }

  @Test
  void noStatementKeepsMoreThanItsBudget() throws Exception {
    for (int i = 0; i < 11_000; i++) {
      store.put("k" + i, "v".repeat(2_000));
    }
    assertThat(Sql.run(new Sql.Call("SELECT * FROM t", List.of(), ""), _ -> store).rows())
        .hasSizeLessThan(600);
    assertThat(store.run("SELECT key FROM t ORDER BY version DESC LIMIT 1")).isEqualTo("k10999");
    for (String greedy :
        List.of(
            "SELECT * FROM t ORDER BY version",
            "SELECT DISTINCT key FROM t",
            "SELECT '%s' IN (%s1) FROM t".formatted("x".repeat(50_000), "1,".repeat(99)),
            "SELECT " + "value,".repeat(2_000) + "1 FROM t",
            "SELECT " + "1+".repeat(30_000) + "1 FROM t",
            "SELECT " + "(".repeat(99))) {
      assertThatThrownBy(() -> store.run(greedy))
          .isInstanceOfSatisfying(
              SqlException.class,
              e -> assertThat(e.reason()).isEqualTo(SqlException.Reason.LIMIT_EXCEEDED));
    }
  }

  @Test
  void aCursorWorksOnlyWithItsStatement() throws Exception {
    store.run("INSERT INTO t VALUES (1, 1), (2, 2)");
    Sql.Result first =
        Sql.run(
            new Sql.Call("SELECT COUNT(*) FROM t", List.of(), ""), _ -> store, new CallBudget(1));
    assertThat(first.rows()).isEmpty();
    assertThatThrownBy(() ->
            Sql.run(new Sql.Call("SELECT SUM(key) FROM t", List.of(), first.cursor()), _ -> store))
        .hasMessageContaining("does not belong");
  }

  @Test
  void damagedStatementsRunOrAreRefused() {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("SqlTest: -Dringhold.seed=" + seed);
    var random = new Random(seed);
    for (int i = 0; i < Integer.getInteger("ringhold.statements", 2_000); i++) {
      var tokens = new ArrayList<>(Tokenizer.of(new RandomStatements(random).next()));
      Collections.swap(tokens, random.nextInt(tokens.size()), random.nextInt(tokens.size()));
      tokens.remove(random.nextInt(tokens.size()));
      String statement = String.join(" ", tokens);
      Throwable thrown = org.assertj.core.api.Assertions.catchThrowable(() -> store.run(statement));
      if (thrown != null) {
        assertThat(thrown).as(statement).isInstanceOf(SqlException.class);
      }
    }
  }

  @Test
  void theAdviceForAValueThatIsANumberWorks() throws Exception {
    store.put("n", "5");
    assertThatThrownBy(() -> store.run("UPDATE t SET value = value + 1 WHERE TRUE"))
        .hasMessageContaining("JSON(value) + 1");
    store.run("UPDATE t SET value = JSON(value) + 1 WHERE TRUE");
    assertThat(store.run("SELECT value FROM t")).isEqualTo("6");
  }

  @Test
  void aByteOrderMarkAndNoBreakSpacesCountOnlyWithinQuotes() throws Exception {
    store.put("k", "v");
    assertThat(store.run("\ufeffSELECT\u00a0'\u00a0' FROM t;\u00a0\r\n")).isEqualTo("\u00a0");
  }
}
