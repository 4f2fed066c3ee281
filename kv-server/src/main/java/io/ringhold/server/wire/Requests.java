package io.ringhold.server.wire;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.Fence;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.StorageKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks requests against the limits and turns them into commands and queries.
public final class Requests {
  private Requests() {}

  public static Command.Write put(Keyspace keyspace, PutRequest request) {
    return new Command.Write(
        request.hasIdentity() ? identity(request.getIdentity()) : null,
        List.of(
            put(
                keyspace,
                request.getKey(),
                request.getValue(),
                condition(keyspace, request.getKey(), request.getCondition()),
                request.getTtlMs())));
  }

  public static Command.Write delete(Keyspace keyspace, DeleteRequest request) {
    return new Command.Write(
        request.hasIdentity() ? identity(request.getIdentity()) : null,
        List.of(
            new Operation.Delete(
                storageKey(keyspace, request.getKey()),
                condition(keyspace, request.getKey(), request.getCondition()))));
  }

  public static @Nullable RequestIdentity identity(BatchRequest request) {
    return request.hasIdentity() ? identity(request.getIdentity()) : null;
  }

  public static List<Operation> operations(Keyspace keyspace, BatchRequest request) {
    int count = request.getOperationsCount();
    if (count == 0) {
      throw Errors.invalid("EMPTY_BATCH", "the batch has no operations");
    }
    if (count > Limits.BATCH_OPERATIONS_MAX) {
      throw Errors.limit("the batch", count, Limits.BATCH_OPERATIONS_MAX, "operations");
    }
    long bytes = 0;
    List<Operation> operations = new ArrayList<>(count);
    for (BatchOperation operation : request.getOperationsList()) {
      operations.add(operation(keyspace, operation));
      bytes += operation.getPut().getKey().size() + operation.getPut().getValue().size();
      bytes += operation.getDelete().getKey().size();
      bytes +=
          operations.getLast().condition() instanceof Condition.IfHeld fence
              ? fence.lease().length()
              : 0;
    }
    if (bytes > Limits.BATCH_BYTES_MAX) {
      throw Errors.limit("the batch", bytes, Limits.BATCH_BYTES_MAX, "bytes of keys and values");
    }
    return operations;
  }

  private static Operation operation(Keyspace keyspace, BatchOperation operation) {
    return switch (operation.getOperationCase()) {
      case PUT ->
          put(
              keyspace,
              operation.getPut().getKey(),
              operation.getPut().getValue(),
              condition(keyspace, operation.getPut().getKey(), operation.getPut().getCondition()),
              operation.getPut().getTtlMs());
      case DELETE ->
          new Operation.Delete(
              storageKey(keyspace, operation.getDelete().getKey()),
              condition(
                  keyspace, operation.getDelete().getKey(), operation.getDelete().getCondition()));
      case OPERATION_NOT_SET ->
          throw Errors.invalid(
              "EMPTY_OPERATION", "an operation of the batch is neither put nor delete");
    };
  }

  private static Operation.Put put(
      Keyspace keyspace, ByteString key, ByteString value, Condition condition, long ttlMs) {
    if (Long.compareUnsigned(ttlMs, Limits.TTL_MS_MAX) > 0) {
      throw Errors.limit("the time to live", ttlMs, Limits.TTL_MS_MAX, "ms");
    }
    if (value.size() > keyspace.valueBytesMax()) {
      throw Errors.limit("the value", value.size(), keyspace.valueBytesMax(), "bytes");
    }
    return new Operation.Put(
        storageKey(keyspace, key), Bytes.wrap(value.toByteArray()), condition, ttlMs);
  }

  private static Bytes storageKey(Keyspace keyspace, ByteString key) {
    return keyspace.storageKey(key(keyspace, key));
  }

  public static Bytes key(Keyspace keyspace, ByteString key) {
    if (key.isEmpty()) {
      throw Errors.invalid(
          "EMPTY_KEY",
          "the key is empty; a key has 1 to %d bytes".formatted(keyspace.keyBytesMax()));
    }
    if (key.size() > keyspace.keyBytesMax()) {
      throw Errors.limit("the key", key.size(), keyspace.keyBytesMax(), "bytes");
    }
    return Bytes.wrap(key.toByteArray());
  }

  /// An end of a range: may be empty. To continue after the longest key, a scan needs one byte
  /// more.
  private static Bytes boundary(ByteString key) {
    if (key.size() > Limits.KEY_BYTES_MAX + 1) {
      throw Errors.limit("an end of the range", key.size(), Limits.KEY_BYTES_MAX + 1, "bytes");
    }
    return Bytes.wrap(key.toByteArray());
  }

  public static KeyRange range(Keyspace keyspace, ByteString from, ByteString to) {
    Bytes start = boundary(from);
    Bytes end = boundary(to);
    if (end.length() > 0 && start.compareTo(end) > 0) {
      throw Errors.invalid("INVALID_RANGE", "the range ends before it begins: start > end");
    }
    return keyspace.range(start, end);
  }

  public static Command.Write acquire(Keyspace keyspace, AcquireLeaseRequest request) {
    if (request.getTtlMs() < Limits.LEASE_MS_MIN || request.getTtlMs() > Limits.LEASE_MS_MAX) {
      throw Errors.invalid(
          "INVALID_LEASE",
          "the time to live of a lease must be between 1 s and 1 day, not %d ms"
              .formatted(request.getTtlMs()));
    }
    return new Command.Write(
        request.hasIdentity() ? identity(request.getIdentity()) : null,
        List.of(
            put(
                keyspace,
                request.getKey(),
                request.getValue(),
                new Condition.Acquire(request.getTtlMs()),
                0)));
  }

  private static Condition condition(
      Keyspace keyspace, ByteString key, io.ringhold.api.v1.Condition condition) {
    if (!condition.hasFence()) {
      return condition(condition);
    }
    Fence fence = condition.getFence();
    Bytes lease = storageKey(keyspace, fence.getLease());
    if (StorageKeys.hash(lease) != StorageKeys.hash(storageKey(keyspace, key))) {
      throw Errors.invalid(
          "INVALID_LEASE",
          "the lease '%s' cannot protect the key '%s', which can be in another shard. Use one {tag}: the lease jobs protects {jobs}/1"
              .formatted(Keyspace.userKey(lease), key(keyspace, key)));
    }
    return new Condition.IfHeld(lease, fence.getToken(), fence.getAttach(), condition(condition));
  }

  private static Condition condition(io.ringhold.api.v1.Condition condition) {
    return switch (condition.getKindCase()) {
      case KIND_NOT_SET -> new Condition.None();
      case IF_ABSENT -> condition.getIfAbsent() ? new Condition.IfAbsent() : new Condition.None();
      case IF_VERSION -> new Condition.IfVersion(condition.getIfVersion());
    };
  }

  private static RequestIdentity identity(io.ringhold.api.v1.RequestIdentity identity) {
    try {
      return new RequestIdentity(
          Bytes.wrap(identity.getClientId().toByteArray()),
          identity.getRequestId(),
          identity.getAcknowledgedBelow(),
          identity.getIssuedAtMs());
    } catch (IllegalArgumentException e) {
      throw Errors.invalid(
          "INVALID_IDENTITY", "the request identity is not valid: " + e.getMessage());
    }
  }

  public static ReadLevel level(io.ringhold.api.v1.ReadLevel level) {
    return switch (level.getLevelCase()) {
      case LEVEL_NOT_SET, LINEARIZABLE -> new ReadLevel.Linearizable();
      case SESSION -> new ReadLevel.Session(Responses.receipt(level.getSession()));
      case BOUNDED_MS -> new ReadLevel.Bounded(Duration.ofMillis(level.getBoundedMs()));
      case STALE -> new ReadLevel.Stale();
    };
  }
}
