package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm.Parsed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An iterator over the key-value records in the input file of `kv load`.
public sealed interface Source permits JsonSource, TableSource {
  /// Those of the next object or row, which can be none; null behind the last.
  @Nullable List<Parsed> next() throws MalformedException;

  /// Where that object or row begins.
  long line();
}
