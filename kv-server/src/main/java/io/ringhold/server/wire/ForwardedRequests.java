package io.ringhold.server.wire;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.Fence;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.TurnRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.RequestIdentity;
import java.util.function.Consumer;

/// Encodes writes and reads as client gRPC requests again, to forward them to their shard's leader.
/// It is the inverse of [RequestReader].
public final class ForwardedRequests {
  private ForwardedRequests() {}

  public static PutRequest put(Keyspace keyspace, Command.Write write, Operation.Put put) {
    PutRequest.Builder request =
        PutRequest.newBuilder()
            .setKeyspace(keyspace.name())
            .setKey(userKey(put.key()))
            .setValue(Responses.wrap(put.value()))
            .setCondition(condition(put.condition()))
            .setTtlMs(put.ttlMs());
    identify(write, request::setIdentity);
    return request.build();
  }

  public static DeleteRequest delete(
      Keyspace keyspace, Command.Write write, Operation.Delete delete) {
    DeleteRequest.Builder request =
        DeleteRequest.newBuilder()
            .setKeyspace(keyspace.name())
            .setKey(userKey(delete.key()))
            .setCondition(condition(delete.condition()));
    identify(write, request::setIdentity);
    return request.build();
  }

  public static EditRequest edit(Keyspace keyspace, Command.Write write, Operation.Edit edit) {
    EditRequest.Builder request =
        EditRequest.newBuilder()
            .setKeyspace(keyspace.name())
            .setKey(userKey(edit.key()))
            .setCondition(condition(edit.condition()));
    switch (edit.rewrite()) {
      case ReadModifyWrite.Increment(var by, var ttlMs) ->
          request.getIncrementBuilder().setBy(by).setTtlMs(ttlMs);
      case ReadModifyWrite.Ttl(var ttlMs) -> request.setTtlMs(ttlMs);
      case ReadModifyWrite.Value(var value) -> request.setValue(Responses.wrap(value));
    }
    identify(write, request::setIdentity);
    return request.build();
  }

  /// Encodes a write as a batch with no scope, which tells the receiver that it is for one shard.
  public static BatchRequest batch(Keyspace keyspace, Command.Write write) {
    BatchRequest.Builder request = BatchRequest.newBuilder().setKeyspace(keyspace.name());
    write.operations().forEach(operation -> request.addOperations(operation(operation)));
    identify(write, request::setIdentity);
    return request.build();
  }

  private static BatchOperation operation(Operation operation) {
    BatchOperation.Builder wire = BatchOperation.newBuilder();
    switch (operation) {
      case Operation.Put(var key, var value, var condition, var ttlMs, var _) ->
          wire.getPutBuilder()
              .setKey(userKey(key))
              .setValue(Responses.wrap(value))
              .setCondition(condition(condition))
              .setTtlMs(ttlMs);
      case Operation.Edit _ -> throw new IllegalStateException("an edit is never part of a batch");
      case Operation.Delete(var key, var condition) ->
          wire.getDeleteBuilder().setKey(userKey(key)).setCondition(condition(condition));
    }
    return wire.build();
  }

  private static io.ringhold.api.v1.Condition condition(Condition condition) {
    var wire = io.ringhold.api.v1.Condition.newBuilder();
    return switch (condition) {
      case Condition.Acquire _ ->
          throw new IllegalStateException("AcquireLease is forwarded as a whole");
      case Condition.IfHeld(var lease, var token, var attach, var also) -> {
        var fence = Fence.newBuilder().setLease(userKey(lease)).setToken(token).setAttach(attach);
        yield condition(also).toBuilder().setFence(fence).build();
      }
      case Condition.None() -> wire.build();
      case Condition.IfAbsent() -> wire.setIfAbsent(true).build();
      case Condition.IfVersion(var version) -> wire.setIfVersion(version).build();
    };
  }

  private static ByteString userKey(Bytes storageKey) {
    return Responses.wrap(Keyspace.userKey(storageKey));
  }

  private static void identify(
      Command.Write write, Consumer<io.ringhold.api.v1.RequestIdentity> request) {
    if (write.identity() instanceof RequestIdentity identity) {
      var wire =
          io.ringhold.api.v1.RequestIdentity.newBuilder()
              .setClientId(Responses.wrap(identity.clientId()))
              .setRequestId(identity.requestId())
              .setAcknowledgedBelow(identity.acknowledgedBelow())
              .setIssuedAtMs(identity.issuedAtMs());
      if (identity.key() instanceof RequestIdentity.Key(var hash, var isTimed)) {
        wire.setIdempotencyKey(Responses.wrap(hash)).setUntimed(!isTimed);
      }
      request.accept(wire.build());
    }
  }

  public static AcquireLeaseRequest acquire(Keyspace keyspace, Command.Write write, long waitMs) {
    var put = (Operation.Put) write.operations().getFirst();
    var request =
        AcquireLeaseRequest.newBuilder()
            .setKeyspace(keyspace.name())
            .setKey(userKey(put.key()))
            .setValue(Responses.wrap(put.value()))
            .setTtlMs(((Condition.Acquire) put.condition()).ttlMs())
            .setWaitMs(waitMs);
    identify(write, request::setIdentity);
    return request.build();
  }

  public static RenewLeaseRequest renew(Keyspace keyspace, Command.Renew renew) {
    return RenewLeaseRequest.newBuilder()
        .setKeyspace(keyspace.name())
        .setKey(userKey(renew.lease()))
        .setToken(renew.token())
        .build();
  }

  public static GetRequest get(Keyspace keyspace, Bytes userKey, ReadLevel level) {
    return GetRequest.newBuilder()
        .setKeyspace(keyspace.name())
        .setKey(Responses.wrap(userKey))
        .setLevel(level(level))
        .build();
  }

  public static TurnRequest turn(Keyspace keyspace, ContentionRequest turn) {
    return TurnRequest.newBuilder()
        .setKeyspace(keyspace.name())
        .setKey(userKey(turn.key()))
        .setTicket(turn.ticket())
        .setStep(TurnRequest.Step.valueOf(turn.step().name()))
        .build();
  }

  static io.ringhold.api.v1.ReadLevel level(ReadLevel level) {
    io.ringhold.api.v1.ReadLevel.Builder asked = io.ringhold.api.v1.ReadLevel.newBuilder();
    return switch (level) {
      case ReadLevel.Linearizable() -> asked.setLinearizable(true).build();
      case ReadLevel.Session(var receipt) -> asked.setSession(Responses.receipt(receipt)).build();
      case ReadLevel.Bounded(var age) -> asked.setBoundedMs(age.toMillis()).build();
      case ReadLevel.Leader() -> asked.setLeader(true).build();
      case ReadLevel.Stale() -> asked.setStale(true).build();
    };
  }
}
