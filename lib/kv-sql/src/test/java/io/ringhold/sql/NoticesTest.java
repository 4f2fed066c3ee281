package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each call reads one row, so what an early row shows has to travel in the cursor.
class NoticesTest {
  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("1000", "{\"key\":\"1000\",\"zip\":99501,\"open\":true,\"city\":\"Anchorage\"}");
    store.put("coupon/1", "{\"owner\":\"shop\",\"value\":10,\"Version\":3,\"expires_at\":1}");
    store.put("nested", "{\"kind\":\"version\",\"inner\":{\"value\":1}}");
    store.put("plain", "7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT version FROM t                                      ~ value.version
          SELECT MAX(value) FROM t                                   ~ value.value
          SELECT * FROM t WHERE version = 99                         ~ value.version
          SELECT key FROM t WHERE zip = '99501'                      ~ comparison of "zip"
          SELECT key FROM t WHERE zip IN ('1', '2') ORDER BY city    ~ comparison of "zip"
          DELETE FROM t WHERE 5 < LOWER(city)                        ~ comparison of "city"
          SELECT open <> 'true' FROM t                               ~ comparison of "open"
          SELECT zip FROM t GROUP BY zip HAVING zip = '99501'        ~ a comparison has
          SELECT key FROM t WHERE key = 'plain' AND value = 7        ~ JSON(value)
          SELECT zip FROM t WHERE key = 1000                         ~ only an integer key
          """)
  void aLikelyMistakeGetsOneNotice(String statement, String words) throws Exception {
    store.run(statement, 1);
    assertThat(store.notices).singleElement().asString().contains(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM t",
        "SELECT t.version, OPTIONAL(x) FROM t WHERE key LIKE 'p_ain'",
        "SELECT version, value.version FROM t",
        "SELECT value, version FROM t WHERE key >= 'nested'",
        "SELECT key FROM t WHERE zip = 99501 AND open = TRUE AND zip || '' = '99501'",
        "UPDATE t SET value.value = 15 WHERE key = 'coupon/1'",
        "UPDATE t SET value = 15 WHERE zip = 99501",
        "INSERT INTO t (key, value, owner) VALUES (5, '{}', 'shop')"
      })
  void aStatementThatSaysWhatItMeansGetsNone(String statement) throws Exception {
    store.run(statement, 1);
    assertThat(store.notices).isEmpty();
  }

  @Test
  void aCursorThatHasLostItsBitsProvesNoMistake() throws Exception {
    String select = "SELECT version FROM t WHERE zip = 1";
    String cursor =
        new Cursor(Bytes.utf8("plain"), 0, List.of(), new BitSet(), new IsolationState.Nothing())
            .encode(new Sql.Call(select, List.of(), ""));
    assertThat(Sql.run(new Sql.Call(select, List.of(), cursor), _ -> store).notices()).isEmpty();
  }
}
