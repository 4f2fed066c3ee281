package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;

/// Iterates over the live keys of a snapshot. Only one thread at a time may use it.
public interface Cursor extends AutoCloseable {

  /// Moves to the next entry. The first call moves to the first entry.
  ///
  /// @return false at the end
  /// @throws StorageException.Corruption when a table on the way is damaged
  boolean next();

  /// Returns a copy of the current key.
  Bytes key();

  /// Returns a copy of the current value.
  Bytes value();

  /// Returns the current entry without copying it. It is valid until the cursor moves.
  Entry current();

  /// Returns the version of the current value: the sequence number of the put that wrote it.
  long version();

  /// Returns when the current value expires, in ms since 1970, or [Versioned#NEVER].
  long expiresAtMs();

  @Override
  void close();
}
