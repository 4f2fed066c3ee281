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
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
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

  @Test
  void namesMeanTheSameOrAreRefused() throws Exception {
    compareUnlessRefused(RandomSpellings::names);
  }

  @Test
  void spellingsMeanTheSameOrAreRefused() throws Exception {
    compareUnlessRefused(RandomSpellings::spellings);
  }

  @Test
  void mixedTypesGiveTheDocumentedAnswerOrAreRefused() throws Exception {
    compareUnlessRefused(RandomSpellings::types);
  }

  /// What SQLite accepts must give its answer and leave its rows, or fail and change nothing.
  private static void compareUnlessRefused(Function<RandomSpellings, RandomSpellings.Pair> kind)
      throws Exception {
    var spellings = new RandomSpellings(seeded());
    var store = new MemoryStore();
    int count = Boolean.getBoolean("ringhold.soak") ? ALL : ALL / 20;
    int answered = 0;
    var softly = new SoftAssertions();
    try (var connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        var sqlite = connection.createStatement()) {
      sqlite.execute("CREATE TABLE t (key PRIMARY KEY, a, b, price, x, y)");
      for (int i = 0; i < count; i++) {
        if (i % 10 == 0) {
          RandomSpellings.Pair rows = spellings.rows();
          store.run(rows.ours());
          sqlite.execute(rows.sqlite());
        }
        RandomSpellings.Pair statement = kind.apply(spellings);
        int writes = store.writes.size();
        try {
          List<Value> ours = cells(store, statement.ours());
          softly
              .assertThat(ours)
              .as(statement.ours())
              .usingElementComparator(SqliteTest::roughly)
              .isEqualTo(cells(sqlite, statement.sqlite()));
          answered++;
        } catch (SqlException | SQLException _) {
          assertThat(store.writes).as(statement.ours()).hasSize(writes);
        }
        if (store.writes.size() > writes) {
          String all = "SELECT key, x, y FROM t ORDER BY key";
          assertThat(cells(store, all))
              .as(statement.ours())
              .usingElementComparator(Value::compare)
              .isEqualTo(cells(sqlite, all));
        }
      }
    }
    softly.assertAll();
    assertThat(answered).as("statements that both have answered").isGreaterThan(count / 8);
  }

  private static Random seeded() {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("SqliteTest: -Dringhold.seed=" + seed);
    return new Random(seed);
  }

  private static void compare(MemoryStore store, int count) throws Exception {
    Random random = seeded();
    var statements = new RandomStatements(random);
    try (var connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        var sqlite = connection.createStatement()) {
      sqlite.execute("PRAGMA case_sensitive_like = ON");
      sqlite.execute("CREATE TABLE t (key PRIMARY KEY, section, description, size, price)");
      for (int i = 0; i < count; i++) {
        String statement = statements.next();
        List<Value> expected = cells(sqlite, statement.replaceFirst("^UPSERT", "REPLACE"));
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

  private static List<Value> cells(MemoryStore store, String statement)
      throws InterruptedException {
    return store.run(statement, 5).stream().flatMap(List::stream).toList();
  }

  private static List<Value> cells(java.sql.Statement sqlite, String statement)
      throws SQLException {
    return sqlite.execute(statement)
        ? cells(sqlite.getResultSet())
        : List.of(new Value.Int(sqlite.getUpdateCount()));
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
