package io.ringhold.client;

import java.util.List;

/// The columns, row counts and notices of an SQL statement that has run to its end.
///
/// @param columns empty for a statement that writes
/// @param read how many rows it has read
/// @param changed how many rows it has changed
/// @param notices for people: likely mistakes, such as a column that no row has
public record SqlSummary(List<String> columns, long read, long changed, List<String> notices) {}
