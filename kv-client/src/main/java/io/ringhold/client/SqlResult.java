package io.ringhold.client;

import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one call of an SQL statement gives.
///
/// @param columns empty for a statement that writes
/// @param rows each value is null, a Boolean, Long, Double, String or [Json], or a byte[] that is
///   not UTF-8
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

  static SqlResult of(SqlResponse answer) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (SqlResponse.Row row : answer.getRowsList()) {
      List<@Nullable Object> values = new ArrayList<>();
      row.getValuesList().forEach(value -> values.add(of(value)));
      rows.add(values);
    }
    return new SqlResult(
        answer.getColumnsList(), rows, answer.getRead(), answer.getChanged(), answer.getCursor());
  }

  private static @Nullable Object of(SqlValue value) {
    return switch (value.getKindCase()) {
      case FLAG -> value.getFlag();
      case INTEGER -> value.getInteger();
      case REAL -> value.getReal();
      case TEXT -> value.getText();
      case BINARY -> value.getBinary().toByteArray();
      case JSON -> new Json(value.getJson());
      case KIND_NOT_SET -> null;
    };
  }
}
