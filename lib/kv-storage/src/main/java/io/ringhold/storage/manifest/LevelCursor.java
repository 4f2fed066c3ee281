package io.ringhold.storage.manifest;

import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.sstable.Table;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/// Walks tables that do not overlap one after the other, and opens each only when it is reached.
public final class LevelCursor extends EntryCursor {
  public interface Opener {
    EntryCursor open(Table table, Span span) throws IOException;
  }

  private final Opener opener;
  private final Iterator<Table> tables;
  private final Span span;
  private EntryCursor table = nothing();

  /// @param tables the tables to iterate over, which do not overlap, in ascending key order
  public LevelCursor(List<Table> tables, Span span, Opener opener) {
    this.opener = opener;
    this.tables = span.ascending() ? tables.iterator() : tables.reversed().iterator();
    this.span = span;
  }

  @Override
  public boolean next() throws IOException {
    while (!table.next()) {
      if (!tables.hasNext()) {
        return false;
      }
      table = opener.open(tables.next(), span);
    }
    at(table);
    return true;
  }

  @Override
  public int prefixLength() {
    return table.prefixLength();
  }
}
