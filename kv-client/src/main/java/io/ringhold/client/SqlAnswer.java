package io.ringhold.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The whole result of an SQL statement.
///
/// @param columns empty for a statement that writes
/// @param rows each value is null, a Boolean, Long, BigDecimal, String, [SqlResult.Json] or
///   `byte[]`
/// @param changed how many rows the statement has changed
/// @param notices for people: likely mistakes, such as a column that no row has
public record SqlAnswer(
    List<String> columns, List<List<@Nullable Object>> rows, long changed, List<String> notices) {}
