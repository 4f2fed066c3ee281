package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Direction;
import io.ringhold.storage.io.ReadMode;

/// A read of one shard: a get of one key, or one page of a range scan.
public sealed interface Query {
  KeyRange range();

  /// Returns the mode in which a replica reads its tables to answer a client.
  default ReadMode readMode() {
    return switch (this) {
      case Get _ -> ReadMode.REFUSABLE_GET;
      case Scan _ -> ReadMode.REFUSABLE;
    };
  }

  record Get(Bytes key) implements Query {
    @Override
    public KeyRange range() {
      return new KeyRange(key, key.next());
    }
  }

  /// One page of a range: ends after `rows` rows or once `bytes` bytes of keys and values are
  /// reached, whichever is first.
  ///
  /// @param arc the shard's arc as the caller knows it. Other keys are left out, and the page is
  ///   refused if the shard owns less than that
  /// @param keysOnly the values are left empty. They are still read, so large ones end the page
  ///   early
  record Scan(KeyRange range, Direction direction, int rows, int bytes, Arc arc, boolean keysOnly)
      implements Query {
    public Scan(KeyRange range, Direction direction, int rows, int bytes, Arc arc) {
      this(range, direction, rows, bytes, arc, false);
    }

    public Scan withoutValues() {
      return new Scan(range, direction, rows, bytes, arc, true);
    }
  }
}
