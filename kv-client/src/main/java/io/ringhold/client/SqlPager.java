package io.ringhold.client;

import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs an SQL statement with parameters, and follows its cursor page by page to the end.
record SqlPager(Function<SqlRequest, SqlResponse> node) {
  /// Matches a statement that begins with SELECT, after any spaces and comments.
  private static final Pattern SELECT =
      Pattern.compile("(?i)(?:[\\s\\h\\x{feff}]|--[^\\n]*+)*+select\\b");

  SqlSummary of(String statement, List<?> parameters, Consumer<SqlResult> pages) {
    var request = SqlRequest.newBuilder().setStatement(statement);
    parameters.forEach(parameter -> request.addParameters(value(parameter)));
    long read = 0;
    long changed = 0;
    SqlResponse page;
    do {
      try {
        page = node.apply(request.build());
      } catch (KvException e) {
        throw changed == 0 ? e : halfway(changed, e);
      }
      read += page.getRead();
      changed += page.getChanged();
      pages.accept(SqlResult.of(page, true));
      request.setCursor(page.getCursor());
    } while (!page.getCursor().isEmpty());
    return new SqlSummary(page.getColumnsList(), read, changed, page.getNoticesList());
  }

  SqlSummary withoutSnapshot(String statement, List<?> parameters, Consumer<SqlResult> pages) {
    return new SqlPager(request -> node.apply(request.toBuilder().setNoSnapshot(true).build()))
        .of(statement, parameters, pages);
  }

  SqlSummary inSnapshot(String statement, List<?> parameters, Consumer<SqlResult> pages) {
    // An older node would carry a write out before its answer shows that it knows no snapshots.
    if (!SELECT.matcher(statement).lookingAt()) {
      throw new IllegalArgumentException(
          "only a SELECT can read a snapshot; nothing was changed. Run this statement without one");
    }
    return new SqlPager(this::fromSnapshot).of(statement, parameters, pages);
  }

  private SqlResponse fromSnapshot(SqlRequest request) {
    SqlResponse page = node.apply(request.toBuilder().setSnapshot(true).build());
    if (!page.getSnapshot()) {
      throw Scan.snapshotUnsupported();
    }
    return page;
  }

  /// Wraps a page's failure in `PARTIALLY_APPLIED`, as the earlier pages changed `before` rows.
  private static KvException halfway(long before, KvException why) {
    long changed = before + Long.parseLong(why.metadata().getOrDefault("changed", "0"));
    return KvException.of(
        KvException.Kind.INDETERMINATE,
        "PARTIALLY_APPLIED",
        "the statement failed after it had changed at least %d rows, which stay changed: %s"
            .formatted(changed, why.getMessage()),
        Map.of("changed", Long.toString(changed)),
        why);
  }

  private static SqlValue.Builder value(@Nullable Object parameter) {
    var wire = SqlValue.newBuilder();
    return switch (parameter) {
      case null -> wire;
      case String text -> wire.setText(text);
      case Number number -> wire.setDecimal(number.toString());
      case Boolean flag -> wire.setFlag(flag);
      case byte[] bytes -> wire.setBinary(ProtoMapper.bytes(bytes));
      case SqlResult.Json json -> wire.setJson(json.text());
      default ->
          throw new IllegalArgumentException(
              "a parameter must be null, a String, Number, Boolean, byte[] or SqlResult.Json, not a "
                  + parameter.getClass().getName());
    };
  }
}
