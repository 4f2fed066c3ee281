package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.ByteReader;
import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.memtable.Memtable;
import io.ringhold.storage.wal.Frame;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Puts and deletes that become visible together, in this order.
public final class WriteBatch {
  private static final int DELETE = 0;
  private static final int PUT = 1;
  private static final int EXPIRING_PUT = 2;

  /// The most bytes that the write-ahead log stores per operation besides its key and value.
  private static final int OPERATION_BYTES = 25;

  private static final long LOGGED_BYTES_MAX = 1 << 30;

  private record Operation(Bytes key, @Nullable Bytes value, long expiresAtMs) {
    int kind() {
      return value == null ? DELETE : expiresAtMs == Versioned.NEVER ? PUT : EXPIRING_PUT;
    }
  }

  public interface Visitor {
    /// @param value null for a delete
    /// @param expiresAtMs [Versioned#NEVER] if the value does not expire
    void visit(Bytes key, @Nullable Bytes value, long expiresAtMs);
  }

  private final List<Operation> operations = new ArrayList<>();
  private long bytes;

  public WriteBatch put(Bytes key, Bytes value) {
    return put(key, value, Versioned.NEVER);
  }

  /// Adds a put that expires at `expiresAtMs`. The shard returns the value until a compaction drops
  /// it, so readers must check [Entry#isExpired].
  public WriteBatch put(Bytes key, Bytes value, long expiresAtMs) {
    operations.add(new Operation(key, value, expiresAtMs));
    bytes += key.length() + value.length();
    return this;
  }

  public WriteBatch delete(Bytes key) {
    operations.add(new Operation(key, null, Versioned.NEVER));
    bytes += key.length();
    return this;
  }

  public int size() {
    return operations.size();
  }

  public long bytes() {
    return bytes;
  }

  /// Checks that the batch takes at most 1 GiB in the log, since recovery reads it into one array.
  ///
  /// @throws IllegalArgumentException if the batch is too large
  void checkThatALogCanHoldIt() {
    if (bytes + (long) OPERATION_BYTES * size() > LOGGED_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a batch of %d operations with %d bytes is larger than the %d that a store takes at once; nothing was written"
              .formatted(size(), bytes, LOGGED_BYTES_MAX));
    }
  }

  /// Encodes the operations as consecutive write-ahead log entries:
  ///
  /// ```
  /// timestamp u64, ms | operation u8 | key length u32 | key | value length u32 | value | expires at u64, ms
  /// ```
  ///
  /// Operations are 0 = delete, 1 = put, 2 = expiring put. Only the last has the expiry time.
  void writeTo(ByteWriter out, long timestampMs) {
    for (var operation : operations) {
      var value = operation.value();
      out.u64(timestampMs).u8(operation.kind()).sized(operation.key().array());
      out.sized(value == null ? new byte[0] : value.array());
      if (operation.kind() == EXPIRING_PUT) {
        out.u64(operation.expiresAtMs());
      }
    }
  }

  /// Decodes the batch in a frame of the write-ahead log.
  ///
  /// @throws CorruptFileException if the bytes are not exactly the frame's count of operations
  public static WriteBatch of(Path segment, Frame frame) throws CorruptFileException {
    try {
      return readFrom(frame.entries(), frame.count());
    } catch (IndexOutOfBoundsException e) {
      throw new CorruptFileException(segment, frame.at(), "entries that do not fit their frame");
    }
  }

  static WriteBatch readFrom(byte[] entries, int count) {
    var batch = new WriteBatch();
    var in = new ByteReader(entries);
    for (int i = 0; i < count; i++) {
      var _ = in.u64();
      int kind = in.u8();
      var key = Bytes.wrap(in.sized());
      var value = Bytes.wrap(in.sized());
      switch (kind) {
        case DELETE -> {
          Objects.checkFromIndexSize(0, value.length(), 0);
          batch.delete(key);
        }
        case PUT -> batch.put(key, value);
        case EXPIRING_PUT -> batch.put(key, value, expiry(in.u64()));
        default -> throw new IndexOutOfBoundsException("operation " + kind);
      }
    }
    in.end();
    return batch;
  }

  /// Returns its argument, but throws for [Versioned#NEVER], which the log stores as a plain put.
  private static long expiry(long expiresAtMs) {
    if (expiresAtMs == Versioned.NEVER) {
      throw new IndexOutOfBoundsException("a put that expires, and never does");
    }
    return expiresAtMs;
  }

  public void forEach(Visitor visitor) {
    operations.forEach(
        operation -> visitor.visit(operation.key(), operation.value(), operation.expiresAtMs()));
  }

  void addTo(Memtable memtable, int index, long sequence) {
    var operation = operations.get(index);
    var value = operation.value();
    byte[] key = operation.key().array();
    if (value == null) {
      memtable.delete(key, sequence);
    } else if (operation.kind() == PUT) {
      memtable.put(key, sequence, value.array());
    } else {
      memtable.put(key, sequence, value.array(), operation.expiresAtMs());
    }
  }
}
