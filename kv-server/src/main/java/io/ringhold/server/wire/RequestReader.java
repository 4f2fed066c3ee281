package io.ringhold.server.wire;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.Fence;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.RequestIdentity;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decodes the operations, conditions, identities and read levels of gRPC requests. The keys are
/// still user keys, and no limit is checked yet.
public final class RequestReader {
  private RequestReader() {}

  public static Bytes bytes(ByteString wire) {
    return Bytes.wrap(wire.toByteArray());
  }

  public static Operation operation(PutRequest put) {
    return new Operation.Put(
        bytes(put.getKey()), bytes(put.getValue()), condition(put.getCondition()), put.getTtlMs());
  }

  public static Operation operation(DeleteRequest delete) {
    return new Operation.Delete(bytes(delete.getKey()), condition(delete.getCondition()));
  }

  public static Operation operation(EditRequest edit) {
    ReadModifyWrite rewrite =
        switch (edit.getChangeCase()) {
          case INCREMENT ->
              new ReadModifyWrite.Increment(
                  edit.getIncrement().getBy(), edit.getIncrement().getTtlMs());
          case TTL_MS -> new ReadModifyWrite.Ttl(edit.getTtlMs());
          case VALUE -> new ReadModifyWrite.Value(bytes(edit.getValue()));
          case CHANGE_NOT_SET ->
              throw Errors.invalid(
                  "EMPTY_OPERATION", "the edit has no change; set increment, ttl_ms or value");
        };
    return new Operation.Edit(bytes(edit.getKey()), rewrite, condition(edit.getCondition()));
  }

  public static Operation operation(BatchOperation one) {
    BatchOperation.Put put = one.getPut();
    BatchOperation.Delete delete = one.getDelete();
    return switch (one.getOperationCase()) {
      case PUT ->
          new Operation.Put(
              bytes(put.getKey()),
              bytes(put.getValue()),
              condition(put.getCondition()),
              put.getTtlMs());
      case DELETE -> new Operation.Delete(bytes(delete.getKey()), condition(delete.getCondition()));
      case EDIT -> operation(one.getEdit());
      case OPERATION_NOT_SET ->
          throw Errors.invalid(
              "EMPTY_OPERATION", "an operation of the batch is no put, delete or edit");
    };
  }

  private static Operation operation(BatchOperation.Edit edit) {
    ReadModifyWrite rewrite =
        switch (edit.getChangeCase()) {
          case INCREMENT ->
              new ReadModifyWrite.Increment(
                  edit.getIncrement().getBy(), edit.getIncrement().getTtlMs());
          case TTL_MS -> new ReadModifyWrite.Ttl(edit.getTtlMs());
          case CHANGE_NOT_SET ->
              throw Errors.invalid(
                  "EMPTY_OPERATION", "an edit of the batch has no change; set increment or ttl_ms");
        };
    return new Operation.Edit(bytes(edit.getKey()), rewrite, condition(edit.getCondition()));
  }

  public static Condition condition(DeleteManyRequest delete) {
    return delete.hasFence()
        ? fenced(delete.getFence(), new Condition.None())
        : new Condition.None();
  }

  private static Condition condition(io.ringhold.api.v1.Condition wire) {
    Condition ofKey =
        switch (wire.getKindCase()) {
          case KIND_NOT_SET -> new Condition.None();
          case IF_ABSENT -> wire.getIfAbsent() ? new Condition.IfAbsent() : new Condition.None();
          case IF_VERSION -> new Condition.IfVersion(wire.getIfVersion());
        };
    return wire.hasFence() ? fenced(wire.getFence(), ofKey) : ofKey;
  }

  private static Condition fenced(Fence fence, Condition ofKey) {
    return new Condition.IfHeld(
        bytes(fence.getLease()), fence.getToken(), fence.getAttach(), ofKey);
  }

  public static @Nullable RequestIdentity identity(
      boolean isGiven, io.ringhold.api.v1.RequestIdentity wire) {
    try {
      return isGiven
          ? new RequestIdentity(
              bytes(wire.getClientId()),
              wire.getRequestId(),
              wire.getAcknowledgedBelow(),
              wire.getIssuedAtMs(),
              wire.getIdempotencyKey().isEmpty()
                  ? null
                  : new RequestIdentity.Key(bytes(wire.getIdempotencyKey()), !wire.getUntimed()))
          : null;
    } catch (IllegalArgumentException e) {
      throw Errors.invalid(
          "INVALID_IDENTITY", "the request identity is not valid: " + e.getMessage());
    }
  }

  /// Returns the read level that the request names, or null if it names none.
  public static @Nullable ReadLevel askedLevel(io.ringhold.api.v1.ReadLevel level) {
    return level.getSerializedSize() == 0 ? null : level(level);
  }

  public static ReadLevel level(io.ringhold.api.v1.ReadLevel level) {
    return switch (level.getLevelCase()) {
      case LEVEL_NOT_SET, LINEARIZABLE -> new ReadLevel.Linearizable();
      case SESSION -> new ReadLevel.Session(Responses.receipt(level.getSession()));
      case BOUNDED_MS -> new ReadLevel.Bounded(Duration.ofMillis(level.getBoundedMs()));
      case LEADER -> new ReadLevel.Leader();
      case STALE -> new ReadLevel.Stale();
    };
  }
}
