package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.StorageKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Defines the size and TTL limits of requests, and checks them first of all, while it converts
/// user keys to storage keys. An error names the limit that was exceeded.
public final class RequestLimits {
  public static final int KEY_BYTES_MAX = 4 * 1024;
  public static final int VALUE_BYTES_MAX = 1024 * 1024;
  static final int BATCH_OPERATIONS_MAX = 1_000;
  static final int BATCH_BYTES_MAX = 3 * 1024 * 1024;
  static final long TTL_MS_MAX = Duration.ofDays(36_500).toMillis();
  static final long LEASE_MS_MIN = 1_000;
  static final long LEASE_MS_MAX = Duration.ofDays(1).toMillis();
  static final int PAGE_ROWS_MAX = 1_000;
  public static final int PAGE_BYTES_MAX = 1024 * 1024;

  private RequestLimits() {}

  /// Checks the limits of a write, and converts it to a command with storage keys.
  public static Command.Write command(Keyspace keyspace, StrongWrite write) {
    int count = write.operations().size();
    if (count == 0) {
      throw Errors.invalid("EMPTY_BATCH", "the batch has no operations");
    }
    require("the batch", count, BATCH_OPERATIONS_MAX, "operations");
    long bytes = 0;
    List<Operation> operations = new ArrayList<>(count);
    for (Operation asked : write.operations()) {
      Operation operation = operation(keyspace, asked);
      operations.add(operation);
      bytes += bytes(operation);
      bytes += operation.condition() instanceof Condition.IfHeld fence ? fence.lease().length() : 0;
    }
    require("the batch", bytes, BATCH_BYTES_MAX, "bytes of keys and values");
    return new Command.Write(write.identity(), operations);
  }

  static long bytes(Operation stored) {
    return stored.key().length() - Integer.BYTES + (long) stored.valueBytes();
  }

  private static Operation operation(Keyspace keyspace, Operation asked) {
    Condition condition = condition(keyspace, asked);
    require("the value", asked.valueBytes(), keyspace.valueBytesMax(), "bytes");
    Bytes key = storageKey(keyspace, asked.key());
    return switch (asked) {
      case Operation.Put put -> {
        requireTtl(put.ttlMs());
        yield new Operation.Put(key, put.value(), condition, put.ttlMs(), put.keptExpiryMs());
      }
      case Operation.Edit edit -> {
        check(keyspace, edit.rewrite());
        yield new Operation.Edit(key, edit.rewrite(), condition);
      }
      case Operation.Delete _ -> new Operation.Delete(key, condition);
    };
  }

  static void check(Keyspace keyspace, ReadModifyWrite rewrite) {
    switch (rewrite) {
      case ReadModifyWrite.Increment(var _, var ttlMs) -> {
        requireTtl(ttlMs);
        // The shard does not know the limits of a keyspace.
        require(
            "the longest value of a counter",
            ReadModifyWrite.Increment.BYTES_MAX,
            keyspace.valueBytesMax(),
            "bytes");
      }
      case ReadModifyWrite.Ttl(var ttlMs) -> requireTtl(ttlMs);
      case ReadModifyWrite.Value _ -> {}
    }
  }

  static void requireTtl(long ttlMs) {
    require("the time to live", ttlMs, TTL_MS_MAX, "ms");
  }

  private static Condition condition(Keyspace keyspace, Operation asked) {
    if (asked.condition() instanceof Condition.Acquire(long ttlMs)
        && (ttlMs < LEASE_MS_MIN || ttlMs > LEASE_MS_MAX)) {
      throw Errors.invalid(
          "INVALID_LEASE",
          "the time to live of a lease must be between 1 s and 1 day, not %d ms".formatted(ttlMs));
    }
    if (!(asked.condition() instanceof Condition.IfHeld fence)) {
      return asked.condition();
    }
    Bytes lease = storageKey(keyspace, fence.lease());
    boolean attaches = fence.attach() && !(asked instanceof Operation.Delete);
    if (attaches
        && StorageKeys.hash(lease) != StorageKeys.hash(storageKey(keyspace, asked.key()))) {
      throw Errors.invalid(
          "INVALID_LEASE",
          "the lease '%s' cannot attach the key '%s', which can be in another shard. Give both the same {tag}. For example, the lease 'jobs' can attach the key '{jobs}/1'"
              .formatted(fence.lease(), asked.key()));
    }
    return new Condition.IfHeld(lease, fence.token(), fence.attach(), fence.also());
  }

  public static Bytes storageKey(Keyspace keyspace, Bytes key) {
    if (key.length() == 0) {
      throw Errors.invalid(
          "EMPTY_KEY",
          "the key is empty; a key has 1 to %d bytes".formatted(keyspace.keyBytesMax()));
    }
    require("the key", key.length(), keyspace.keyBytesMax(), "bytes");
    return keyspace.storageKey(key);
  }

  /// Checks a range of user keys, and converts it to storage keys. An empty bound is open. A bound
  /// may be one byte longer than a key, so that a scan can continue after the longest key.
  public static KeyRange range(Keyspace keyspace, Bytes start, Bytes end) {
    require("an end of the range", start.length(), KEY_BYTES_MAX + 1, "bytes");
    require("an end of the range", end.length(), KEY_BYTES_MAX + 1, "bytes");
    if (end.length() > 0 && start.compareTo(end) > 0) {
      throw Errors.invalid("INVALID_RANGE", "the range ends before it begins: start > end");
    }
    return keyspace.range(start, end);
  }

  static void require(String what, long is, long max, String unit) {
    if (Long.compareUnsigned(is, max) > 0) {
      throw Errors.limit(what, is, max, unit);
    }
  }
}
