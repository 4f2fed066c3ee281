package io.ringhold.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class NumbersTest {
  private final MemoryStore store = new MemoryStore();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "12000000000000000001",
        "-9223372036854775809",
        "0.1000000000000000000001",
        "1.0",
        "1.10",
        "-1.10",
        "-0",
        "-0.0",
        "1e400",
        "1E-400",
        "-1e999999999"
      })
  void aCopyKeepsEveryCharacter(String number) throws Exception {
    store.put("k", "{\"n\":%s}".formatted(number));
    assertThat(store.run("UPDATE t SET copy = n WHERE n = " + number)).isEqualTo("1");
    assertThat(store.run("SELECT value, MAX(n) FROM t GROUP BY value"))
        .isEqualTo("{\"n\":%1$s,\"copy\":%1$s}|%1$s".formatted(number));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          9223372036854775807 + 1                       ~ 9223372036854775808
          -9223372036854775808 / -1                     ~ 9223372036854775808
          4294967297 * 4294967297                       ~ 18446744082299486209
          12000000000000000019 / 10                     ~ 1200000000000000001
          12000000000000000019 % 10                     ~ 9
          12000000000000000001 / 2.0                    ~ 6000000000000000000.5
          2e0 / 6 * 6                                   ~ 1.9999999999999999999999999999999998
          12000000000000000001 / 0                      ~ NULL
          1.5 % 0e999999999                             ~ NULL
          9007199254740993 + 0.0                        ~ 9007199254740993.0
          0.1 + 0.2                                     ~ 0.3
          1e2 * 10                                      ~ 1000.0
          2 / 3.0                                       ~ 0.6666666666666666666666666666666667
          -7.5 % 2                                      ~ -1.5
          007.50                                        ~ 7.50
          -7.50                                         ~ -7.50
          1e400 * 10                                    ~ 1E+401
          1e999999999 / 1e999999998                     ~ 10.0
          1e999999999 + 1e999999999                     ~ 2E+999999999
          0e999999999 + 1                               ~ 1.0
          1e999999999 > 1e-999999999                    ~ true
          NOT 1e-400                                    ~ false
          1.10 = 1.1 AND 1.0 = 1 AND -0.0 = 0           ~ true
          9007199254740993.0 = 9007199254740993         ~ true
          12000000000000000001 IN (12000000000000000002) ~ false
          """)
  void arithmeticIsDecimal(String expression, String result) throws Exception {
    store.put("k", "");
    assertThat(store.run("SELECT COALESCE(%s, 'NULL') FROM t".formatted(expression)))
        .isEqualTo(result);
  }

  static Stream<String> tooLong() {
    return Stream.of(
        "n + 1",
        "1 - 1 / n",
        "n % 7",
        "n * n * n",
        "1e99999999999",
        "beyond",
        "100e2147483647 + 0",
        "9".repeat(1_001),
        "9".repeat(600) + " * " + "9".repeat(600));
  }

  @ParameterizedTest
  @MethodSource("tooLong")
  void whatCannotBeExactIsRefused(String expression) throws Exception {
    String value = "{\"n\":1e999999999,\"beyond\":1e99999999999}";
    store.put("k", value);
    assertThatThrownBy(() -> store.run("UPDATE t SET n = %s WHERE TRUE".formatted(expression)))
        .isInstanceOfSatisfying(
            SqlException.class,
            e -> assertThat(e.reason()).isEqualTo(SqlException.Reason.LIMIT_EXCEEDED));
    assertThat(store.run("SELECT value FROM t")).isEqualTo(value);
  }

  @Test
  void aNumberThatIsMultipliedAgainAndAgainStaysShort() {
    Value score = Value.ofNumber("1");
    for (int i = 0; i < 2_000; i++) {
      score = Operator.TIMES.apply(score, Value.ofNumber("0.99"));
    }
    assertThat(score.bytes().length()).isLessThan(110);
  }

  @Test
  void longNumbersCountAgainstTheMemoryOfAStatement() {
    for (int i = 0; i < 3_000; i++) {
      store.put("k" + i, "{\"n\":0.%s}".formatted("7".repeat(900)));
    }
    assertThatThrownBy(() -> store.run("SELECT n FROM t ORDER BY version"))
        .hasMessageContaining("in memory");
  }

  @Test
  void statementsAgreeWithBigDecimalAcrossCursors() throws Exception {
    compare(UnaryOperator.identity());
  }

  @Test
  void roundingToDoublesIsCaught() {
    assertThatThrownBy(() -> compare(number -> BigDecimal.valueOf(number.doubleValue())))
        .isInstanceOf(AssertionError.class);
  }

  private void compare(UnaryOperator<BigDecimal> stored) throws Exception {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("NumbersTest: -Dringhold.seed=" + seed);
    var random = new Random(seed);
    for (int round = 0; round < 30; round++) {
      List<BigDecimal> all = neighbours(random);
      for (int i = 0; i < all.size(); i++) {
        store.put("k" + (char) ('a' + i), "{\"n\":%s}".formatted(stored.apply(all.get(i))));
      }
      BigDecimal one = all.getFirst();
      expect("SELECT n FROM t ORDER BY n", all.stream().sorted());
      expect("SELECT DISTINCT n FROM t ORDER BY 1", new TreeSet<>(all).stream());
      expect("SELECT SUM(n) FROM t", all.stream().reduce(BigDecimal::add).stream());
      expect("SELECT MAX(n) FROM t", all.stream().max(Comparator.naturalOrder()).stream());
      expect(
          "SELECT n FROM t WHERE n IN (%s)".formatted(one),
          all.stream().filter(n -> n.compareTo(one) == 0));
      expect("SELECT n FROM t WHERE n < " + one, all.stream().filter(n -> n.compareTo(one) < 0));
      expect("SELECT n * (%s) FROM t".formatted(one), all.stream().map(one::multiply));
      store.run("UPDATE t SET n = (%s) - n WHERE TRUE".formatted(one));
      expect("SELECT n FROM t", all.stream().map(one::subtract));
    }
  }

  /// They differ in their last digit, or only in their spelling.
  private static List<BigDecimal> neighbours(Random random) {
    var middle = new BigInteger(random.nextInt(50, 130), random);
    int scale = random.nextBoolean() ? 0 : random.nextInt(-30, 60);
    List<BigDecimal> all = new ArrayList<>();
    while (all.size() < 12) {
      var next = new BigDecimal(middle.add(BigInteger.valueOf(random.nextInt(5))), scale);
      all.add((random.nextInt(4) == 0 ? next.negate() : next).setScale(scale + random.nextInt(2)));
    }
    return all;
  }

  private void expect(String statement, Stream<BigDecimal> numbers) throws Exception {
    assertThat(
            store.run(statement, 5).stream()
                .map(row -> new BigDecimal(row.getFirst().json().toString())))
        .as(statement)
        .usingElementComparator(Comparator.naturalOrder())
        .containsExactlyElementsOf(numbers.toList());
  }
}
