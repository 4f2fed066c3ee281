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
  /// @param keepsExpiry whether `expiresAtMs` is not 0, and equals that of the old value
  record Change(
      Bytes key, @Nullable Bytes value, long expiresAtMs, long ifVersion, boolean keepsExpiry) {
    public static final long ABSENT = 0;
    public static final long ANY = -1;

    long bytes() {
      return key.length() + (value == null ? 0L : value.length());
    }
  }

  interface Pages {
    /// Returns the next page, or an empty list at the end. One key's entries share a page.
    List<Entry> next() throws InterruptedException;
  }

  /// Returns the most changes that one call of [#write] should be given.
  int changesAtOnce();

  /// Returns an entry for each value of a key. A key of an AVAILABLE keyspace can have several.
  List<Entry> get(Bytes key) throws InterruptedException;

  Pages scan(KeyRange range, boolean reverse) throws InterruptedException;

  /// Whether a statement that does not ask for a snapshot can be given one.
  default boolean hasSnapshots() throws InterruptedException {
    return false;
  }

  /// Whether a failure of a read means that the snapshot cannot be read any more, while a new one
  /// could. If so, it also releases what is left of the snapshot.
  default boolean releaseSnapshotIfLost(RuntimeException failure) {
    return false;
  }

  /// Makes [#get] and [#scan] read one snapshot from now on.
  ///
  /// @param snapshot from [#snapshot] of an earlier call; empty for a new one
  void readSnapshot(String snapshot);

  /// Announces that the statement reads no key outside a range, so a snapshot may leave those out.
  default void readsWithin(KeyRange extent) {}

  /// Returns the token of the snapshot being read, or an empty text if none has been read yet.
  String snapshot();

  /// Rereads a non-empty prefix of `keys`, and returns one element per key read: empty if absent.
  List<Optional<Entry>> getAgain(List<Bytes> keys) throws InterruptedException;

  /// Whether the caller's quota lets one call reread this many rows and bytes with [#getAgain].
  boolean canGetAgain(int rows, long bytes) throws InterruptedException;

  /// Whether all nodes support transactions, so that [#writeAtomically] can take several changes.
  boolean hasTransactions();

  /// Applies all changes or none.
  ///
  /// @return one of the changes whose condition did not hold; empty if all were applied
  Optional<Change> writeAtomically(List<Change> changes) throws InterruptedException;

  /// Pauses after a conflict in [#writeAtomically], or throws if conflicts have lasted too long.
  void awaitRetry() throws InterruptedException;

  /// Applies each change by itself, in any order.
  ///
  /// @return the changes whose condition did not hold
  List<Change> write(List<Change> changes) throws InterruptedException;
}
