package io.ringhold.client;

import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the result of an SQL statement.
///
/// @param columns empty for a statement that writes
/// @param rows each value is null, a Boolean, Long, Double, BigDecimal, String or [Json], or a
///   byte[] that is not UTF-8
/// @param read how many rows this call has read
/// @param changed how many rows this call has changed
/// @param cursor continues the statement; empty when it is complete
public record SqlResult(
    List<String> columns,
    List<List<@Nullable Object>> rows,
    long read,
    long changed,
    String cursor) {
  /// A JSON object or array.
  public record Json(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  public boolean isComplete() {
    return cursor.isEmpty();
  }

  static SqlResult of(SqlResponse answer, boolean isExact) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (SqlResponse.Row row : answer.getRowsList()) {
      List<@Nullable Object> values = new ArrayList<>();
      row.getValuesList().forEach(value -> values.add(of(value, isExact)));
      rows.add(values);
    }
    return new SqlResult(
        answer.getColumnsList(), rows, answer.getRead(), answer.getChanged(), answer.getCursor());
  }

  private static @Nullable Object of(SqlValue value, boolean isExact) {
    return switch (value.getKindCase()) {
      case FLAG -> value.getFlag();
      case INTEGER -> value.getInteger();
      case REAL -> number(value.getReal(), value.getDecimal(), isExact);
      case TEXT -> value.getText();
      case BINARY -> value.getBinary().toByteArray();
      case JSON -> new Json(value.getJson());
      case KIND_NOT_SET -> null;
    };
  }

  private static Object number(double nearest, String decimal, boolean isExact) {
    BigDecimal exact = decimal.isEmpty() ? BigDecimal.valueOf(nearest) : new BigDecimal(decimal);
    boolean isNoDouble =
        exact.signum() != 0
            && (decimal.matches("-?\\d+") || Double.isInfinite(nearest) || nearest == 0);
    return isExact || isNoDouble ? exact : Double.valueOf(nearest);
  }
}
