package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One keyspace, as a statement reads and writes it.
public interface Store {
  /// @param expiresAtMs 0 = never
  record Entry(Bytes key, Bytes value, long version, long expiresAtMs) {}

  /// @param value null deletes the key
  /// @param ifVersion the version that the key must have, or [#ABSENT], or [#ANY]
  record Change(Bytes key, @Nullable Bytes value, long expiresAtMs, long ifVersion) {
    public static final long ABSENT = 0;
    public static final long ANY = -1;
  }

  interface Pages {
    /// Empty after the last page. The entries of one key are never divided between two pages.
    List<Entry> next() throws InterruptedException;
  }

  /// How many changes [#write] should get at most.
  int changesAtOnce();

  /// One entry for each value: a key of an AVAILABLE keyspace can have several.
  List<Entry> get(Bytes key) throws InterruptedException;

  Pages scan(KeyRange range, boolean reverse) throws InterruptedException;

  /// Applies each change by itself, in any order.
  ///
  /// @return the changes whose condition did not hold
  List<Change> write(List<Change> changes) throws InterruptedException;
}
