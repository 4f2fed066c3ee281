package io.ringhold.verify.workload;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.Condition;
import io.ringhold.api.v1.ReadLevel;
import io.ringhold.api.v1.RequestIdentity;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Outcome;
import java.security.SecureRandom;

/// Converts history types to and from the protobuf messages of [RandomNodeClient].
public final class WorkloadProtos {
  private WorkloadProtos() {}

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static ReadLevel level(io.ringhold.client.ReadLevel level) {
    var wire = ReadLevel.newBuilder();
    return switch (level) {
      case io.ringhold.client.ReadLevel.Linearizable() -> wire.setLinearizable(true).build();
      case io.ringhold.client.ReadLevel.Session(var receipt) ->
          wire.setSession(receipt(receipt)).build();
      case io.ringhold.client.ReadLevel.Bounded(var age) ->
          wire.setBoundedMs(age.toMillis()).build();
      case io.ringhold.client.ReadLevel.Stale() -> wire.setStale(true).build();
    };
  }

  static BatchOperation operation(Action.Put put) {
    return BatchOperation.newBuilder()
        .setPut(
            BatchOperation.Put.newBuilder()
                .setKey(bytes(put.key()))
                .setValue(bytes(put.value()))
                .setCondition(condition(put.condition())))
        .build();
  }

  private static Condition condition(io.ringhold.client.Condition condition) {
    var wire = Condition.newBuilder();
    return switch (condition) {
      case io.ringhold.client.Condition.None() -> wire.build();
      case io.ringhold.client.Condition.IfAbsent() -> wire.setIfAbsent(true).build();
      case io.ringhold.client.Condition.IfVersion(long version) ->
          wire.setIfVersion(version).build();
    };
  }

  private static io.ringhold.api.v1.Receipt receipt(Receipt receipt) {
    return io.ringhold.api.v1.Receipt.newBuilder()
        .setShard(receipt.shard())
        .setTerm(receipt.term())
        .setIndex(receipt.index())
        .build();
  }

  public static Receipt receipt(io.ringhold.api.v1.Receipt wire) {
    return new Receipt(wire.getShard(), wire.getTerm(), wire.getIndex());
  }

  static Outcome.Found found(io.ringhold.api.v1.Entry wire) {
    return new Outcome.Found(
        wire.getKey().toStringUtf8(), wire.getValue().toStringUtf8(), wire.getVersion());
  }

  /// Returns a client id that does not depend on the seed. The cluster remembers an earlier run's
  /// requests, and would repeat its responses if that run had the same seed.
  public static ByteString newClientId() {
    byte[] id = new byte[16];
    new SecureRandom().nextBytes(id);
    return ByteString.copyFrom(id);
  }

  public static RequestIdentity identity(ByteString client, long request, long acknowledgedBelow) {
    return RequestIdentity.newBuilder()
        .setClientId(client)
        .setRequestId(request)
        .setAcknowledgedBelow(acknowledgedBelow)
        .setIssuedAtMs(System.currentTimeMillis())
        .build();
  }
}
