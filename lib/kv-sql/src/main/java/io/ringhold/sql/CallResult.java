package io.ringhold.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one call of an SQL statement: rows, count of changes, next cursor and warnings.
///
/// @param next null when the statement is complete
record CallResult(
    List<String> columns,
    List<List<Value>> rows,
    long changed,
    @Nullable Cursor next,
    List<String> notices) {
  CallResult(List<String> columns, List<List<Value>> rows, long changed, @Nullable Cursor next) {
    this(columns, rows, changed, next, List.of());
  }

  static CallResult atomic(long changed) {
    return new CallResult(List.of(), List.of(), changed, null);
  }

  static CallResult lastOfRowByRow(long changed, NonAtomicReason why) {
    return new CallResult(List.of(), List.of(), changed, null, List.of(why.notice()));
  }
}
