package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingMembersTest {
  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void rows() {
    store.put("a", "{\"Unit-Price\": 5, \"first\": null, \"home\": {\"city\": 1}}");
    store.put("b", "plain");
    store.put("c", "{\"last\": 1}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT key FROM t WHERE Unit-Price > 3          ~ Unit Price
          DELETE FROM t WHERE key = "b"                   ~ b
          SELECT home.town, home.city FROM t ORDER BY x   ~ home.town x
          SELECT x, SUM(y), MAX(y) FROM t GROUP BY x      ~ x y
          UPDATE t SET fresh = LOWER(x) WHERE last = 2    ~ x
          SELECT "unit-price", first, last FROM t         ~ ``
          SELECT first FROM t WHERE last = 1              ~ ``
          SELECT last AS title FROM t ORDER BY title      ~ ``
          SELECT x FROM t WHERE key = 'none'              ~ ``
          INSERT INTO t (key, x) VALUES ('d', 1)          ~ ``
          """)
  void aNameThatNoRowOfAnyCallHasGetsOneNotice(String statement, String names) throws Exception {
    store.run(statement, 1);
    assertThat(String.join(" ", store.notices.stream().map(one -> one.split("\"", 3)[1]).toList()))
        .isEqualTo(names);
  }

  @Test
  void lookingForANameFailsNoStatement() throws Exception {
    store.put("deep", "{\"a\":" + "[".repeat(200));
    assertThat(store.run("SELECT x, key FROM t WHERE value = 'plain'")).isEqualTo("|b");
  }

  @Test
  void theCursorOfAnOlderNodeGoesOnWithoutNotices() throws Exception {
    String count = "SELECT COUNT(*) FROM t WHERE first IS NULL";
    // A node of 0.3.0 has returned this after the first row.
    String older = "Z8RX9gAAAAJhAAAAAAAAAAAAAAAAAQAAAAEAAAAAATH__________g";

    Sql.Result rest = Sql.run(new Sql.Call(count, List.of(), older), _ -> store);

    assertThat(rest.rows()).containsExactly(List.of(new Value.Int(3)));
    assertThat(rest.notices()).isEmpty();
  }
}
