package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.KeyRange;
import io.ringhold.json.JsonText;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// SQLite runs the same random statements, and must give the same answers.
@Tag("slow")
class SqliteTest {
  private static final int ALL = 10_000;

  @Test
  void tenThousandStatementsGiveTheSameAnswers() throws Exception {
    compare(new MemoryStore(), Boolean.getBoolean("ringhold.soak") ? ALL : ALL / 5);
  }

  @Test
  void aScanThatMissesItsFirstKeyIsCaught() {
    var broken =
        new MemoryStore() {
          @Override
          public Pages scan(KeyRange range, boolean reverse) {
            return super.scan(new KeyRange(range.from().next(), range.to()), reverse);
          }
        };
    assertThatThrownBy(() -> compare(broken, ALL)).isInstanceOf(AssertionError.class);
  }

  private static void compare(MemoryStore store, int count) throws Exception {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("SqliteTest: -Dringhold.seed=" + seed);
    var random = new Random(seed);
    var statements = new RandomStatements(random);
    try (var connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        var sqlite = connection.createStatement()) {
      sqlite.execute("PRAGMA case_sensitive_like = ON");
      sqlite.execute("CREATE TABLE t (key PRIMARY KEY, section, description, size, price)");
      for (int i = 0; i < count; i++) {
        String statement = statements.next();
        List<Value> expected =
            sqlite.execute(statement.replaceFirst("^UPSERT", "REPLACE"))
                ? cells(sqlite.getResultSet())
                : List.of(new Value.Int(sqlite.getUpdateCount()));
        var rows =
            Assertions.assertDoesNotThrow(
                () -> store.run(statement, 20 + random.nextInt(300)), statement);
        assertThat(rows.stream().flatMap(List::stream))
            .as(statement)
            .usingElementComparator(SqliteTest::roughly)
            .isEqualTo(expected);
      }
    }
  }

  /// SQLite rounds an average to a double.
  private static int roughly(Value a, Value b) {
    return a instanceof Value.Decimal(var x)
            && b instanceof Value.Decimal(var y)
            && Math.abs(Double.parseDouble(x) - Double.parseDouble(y)) < 1e-6
        ? 0
        : Value.compare(a, b);
  }

  private static List<Value> cells(ResultSet rows) throws SQLException {
    List<Value> cells = new ArrayList<>();
    while (rows.next()) {
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        cells.add(Value.of(JsonText.of(rows.getObject(i))));
      }
    }
    return cells;
  }
}
