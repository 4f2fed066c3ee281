package io.ringhold.storage.entry;

import java.io.IOException;

/// Iterates over entries in ascending or descending key order, each key once. An entry stays
/// readable until the cursor has moved twice.
public abstract class EntryCursor extends Entry {

  /// Moves to the next entry. The first call moves to the first entry.
  ///
  /// @return false at the end and ever after
  public abstract boolean next() throws IOException;

  /// Returns the length of the prefix that all keys of the current block share, or 0 if unknown.
  public int prefixLength() {
    return 0;
  }

  public static EntryCursor nothing() {
    return new EntryCursor() {
      @Override
      public boolean next() {
        return false;
      }
    };
  }
}
