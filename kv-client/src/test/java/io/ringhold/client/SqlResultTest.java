package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SqlResultTest {
  private static final List<String> NUMBERS =
      List.of("1.10", "0.1000000000000000000001", "12000000000000000001", "1e400", "-1e-400", "-0");

  private static SqlResponse answer(Stream<SqlValue.Builder> values) {
    var row = SqlResponse.Row.newBuilder();
    values.forEach(row::addValues);
    return SqlResponse.newBuilder().addRows(row).build();
  }

  private static SqlValue.Builder real(String number) {
    return SqlValue.newBuilder().setReal(Double.parseDouble(number));
  }

  private static SqlResponse numbers() {
    return answer(NUMBERS.stream().map(number -> real(number).setDecimal(number)));
  }

  @Test
  void onlyFractionsInTheRangeOfADoubleBecomeOne() {
    assertThat(SqlResult.of(numbers(), false).rows().get(0))
        .containsExactly(
            1.1,
            0.1,
            new BigDecimal("12000000000000000001"),
            new BigDecimal("1e400"),
            new BigDecimal("-1e-400"),
            -0.0);
  }

  @Test
  void anExactResultHasEveryDigit() {
    assertThat(SqlResult.of(numbers(), true).rows().get(0))
        .isEqualTo(NUMBERS.stream().map(BigDecimal::new).toList());
  }

  @Test
  void anOlderNodeSendsOnlyTheDouble() {
    SqlResponse answer = answer(Stream.of(real("1.5")));
    assertThat(SqlResult.of(answer, false).rows().get(0)).containsExactly(1.5);
    assertThat(SqlResult.of(answer, true).rows().get(0)).containsExactly(new BigDecimal("1.5"));
  }
}
