package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The storage interface through which an SQL statement reads and writes one keyspace.
public interface SqlStore {
  /// @param expiresAtMs 0 = never
  record Entry(Bytes key, Bytes value, long version, long expiresAtMs) {}

  /// @param value null deletes the key
  /// @param ifVersion the version that the key must have, or [#ABSENT], or [#ANY]
  /// @param keepsExpiry `expiresAtMs` is not 0, and equals that of the old value
  record Change(
      Bytes key, @Nullable Bytes value, long expiresAtMs, long ifVersion, boolean keepsExpiry) {
    public static final long ABSENT = 0;
    public static final long ANY = -1;

    long bytes() {
      return key.length() + (value == null ? 0L : value.length());
    }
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

  /// Makes [#get] and [#scan] read one snapshot from now on.
  ///
  /// @param snapshot from [#snapshot] of an earlier call; empty for a new one
  void readSnapshot(String snapshot);

  /// Announces that the statement reads no key outside a range, so a snapshot may leave those out.
  default void readsWithin(KeyRange extent) {}

  /// Empty until one has been read.
  String snapshot();

  /// Reads the first of these keys again, and at least one. An absent key has an empty element.
  List<Optional<Entry>> getAgain(List<Bytes> keys) throws InterruptedException;

  /// Whether one call can afford [#getAgain] for so much.
  boolean canGetAgain(int rows, long bytes) throws InterruptedException;

  /// Whether [#writeAtomically] takes several changes, on this node and on all others.
  boolean hasTransactions();

  /// Applies all changes or none.
  ///
  /// @return one of the changes whose condition did not hold; empty if all were applied
  Optional<Change> writeAtomically(List<Change> changes) throws InterruptedException;

  /// Pauses after a conflict of [#writeAtomically], or throws if they have gone on for too long.
  void awaitRetry() throws InterruptedException;

  /// Applies each change by itself, in any order.
  ///
  /// @return the changes whose condition did not hold
  List<Change> write(List<Change> changes) throws InterruptedException;
}
