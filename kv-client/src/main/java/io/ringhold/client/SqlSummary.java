package io.ringhold.client;

import java.util.List;

/// What a whole SQL statement has done.
///
/// @param columns empty for a statement that writes
/// @param read how many rows it has read
/// @param changed how many rows it has changed
/// @param notices for people: likely mistakes, such as a column that no row has
public record SqlSummary(List<String> columns, long read, long changed, List<String> notices) {}
