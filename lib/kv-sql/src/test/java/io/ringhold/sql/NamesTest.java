package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Names and spellings that could be read in two ways. [SqliteTest] generates many more.
class NamesTest {
  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("a", "{\"price\":6,\"size\":2,\"all\":1}");
    store.put("b", "{\"price\":8,\"size\":1}");
    store.put("c", "{\"price\":14,\"size\":1}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT price * 2 AS price FROM t GROUP BY price HAVING price > 10     ~ 28
          SELECT price / 10 AS PRICE, COUNT(*) FROM t GROUP BY price            ~ 0|1; 0|1; 1|1
          SELECT price / 10 AS tens, COUNT(*) n FROM t GROUP BY tens HAVING n>1 ~ 0|2
          SELECT price / 10 AS size FROM t GROUP BY value.size, 1               ~ 0; 1; 0
          SELECT -price AS price FROM t ORDER BY price                          ~ -14; -8; -6
          SELECT -price AS price FROM t ORDER BY price + 0                      ~ -6; -8; -14
          SELECT price, -price AS price FROM t ORDER BY (price) LIMIT 1         ~ 14|-14
          SELECT -price AS key FROM t ORDER BY key || ''                        ~ -6; -8; -14
          SELECT -price AS key FROM t GROUP BY price, key HAVING key > 'a'      ~ -8; -14
          SELECT key LIKE 'b%' FROM t GROUP BY key HAVING 'c' <> key            ~ false; true
          SELECT -price 'minus' FROM t ORDER BY minus                           ~ -14; -8; -6
          SELECT -price FROM t ORDER BY (+1)                                    ~ -14; -8; -6
          SELECT t.key, all, "all" - 1 FROM t WHERE T.KEY = 'a'                 ~ a|1|0
          """)
  void aNameMeansWhatItMeansInSqlite(String select, String rows) throws Exception {
    assertThat(store.run(select)).isEqualTo(rows);
    assertThat(store.notices).isEmpty();
  }

  /// SQLite reads the key here too, but to it every text is greater than every number.
  @Test
  void aResultColumnDoesNotMakeTheKeyANumber() throws Exception {
    assertThat(store.run("SELECT price AS key FROM t GROUP BY price, key HAVING key > 2"))
        .isEmpty();
    assertThat(store.notices).singleElement().asString().contains("different types");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT price / 10 AS size, COUNT(*) FROM t GROUP BY size              ~ value.size
          SELECT COUNT(*) AS size FROM t GROUP BY price HAVING size > 1         ~ value.size
          SELECT price AS size FROM t ORDER BY -size                            ~ value.size
          SELECT SUM(price) AS price FROM t GROUP BY size HAVING price > 1      ~ another name
          SELECT size FROM t GROUP BY size HAVING key > 'a'                     ~ GROUP BY
          SELECT price * 2 AS twice FROM t WHERE twice > 1                      ~ Repeat its expression
          SELECT size AS s FROM t GROUP BY size HAVING SUM(s) > 1               ~ Repeat its expression
          SELECT price - NOT size = 1 FROM t                                    ~ parentheses
          SELECT price BETWEEN 1 AND 7 = 1 FROM t                               ~ parentheses
          SELECT 0x10 FROM t                                                    ~ number
          SELECT 1_000 FROM t                                                   ~ number
          SELECT "a""b" FROM t                                                  ~ double quote
          SELECT price ISNULL FROM t                                            ~ IS NULL
          SELECT price GLOB (size) FROM t                                       ~ GLOB(size) is not
          SELECT key regexp (pattern) FROM t                                    ~ is not supported
          SELECT key LIKE 'a' ESCAPE (size) FROM t                              ~ is not supported
          SELECT SUM(price) OVER (size) FROM t                                  ~ is not supported
          SELECT price AS p (a, b) FROM t                                       ~ is not supported
          SELECT size FROM t HAVING size > 1 GROUP BY size HAVING size > 0      ~ HAVING twice
          SELECT key FROM t ORDER BY size ORDER BY price                        ~ ORDER twice
          SELECT key FROM t LIMIT 1 LIMIT 2                                     ~ LIMIT twice
          SELECT ALL price FROM t                                               ~ ALL
          SELECT SUM(ALL -price) FROM t                                         ~ ALL
          SELECT current_date FROM t                                            ~ NOW()
          """)
  void whatSqliteWouldReadOtherwiseIsRefused(String select, String advice) {
    assertThatThrownBy(() -> store.run(select, 1))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining(advice);
  }
}
