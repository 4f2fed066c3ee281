package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm.Parsed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An iterator over the key-value records in the input file of `kv load`.
public sealed interface Source permits JsonSource, TableSource {
  /// Returns the records of the next object or row, which may be none, or null at the end.
  @Nullable List<Parsed> next() throws MalformedException;

  /// Returns the line on which the most recently read object or row begins.
  long line();

  /// Whether the most recently read object is a change from `kv watch`, which is meant to replace
  /// the earlier value of its key.
  default boolean isChange() {
    return false;
  }
}
