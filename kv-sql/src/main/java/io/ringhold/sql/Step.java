package io.ringhold.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one call of a statement did.
///
/// @param next null when the statement is complete
record Step(List<String> columns, List<List<Value>> rows, long changed, @Nullable Cursor next) {}
