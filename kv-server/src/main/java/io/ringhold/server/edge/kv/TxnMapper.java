package io.ringhold.server.edge.kv;

import static io.ringhold.server.wire.RequestReader.bytes;

import io.ringhold.api.v1.TurnRequest;
import io.ringhold.api.v1.TurnResponse;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.request.Transaction;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.Responses;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnWrite;
import java.util.function.LongUnaryOperator;

/// Converts the gRPC messages of `Kv/Txn` and `Kv/Turn` to and from the request layer.
final class TxnMapper {
  private TxnMapper() {}

  static Transaction of(TxnRequest request) {
    return new Transaction(
        request.getChecksList().stream()
            .map(check -> new Transaction.In<>(check.getKeyspace(), condition(check)))
            .toList(),
        request.getReadsList().stream()
            .map(read -> new Transaction.In<>(read.getKeyspace(), bytes(read.getKey())))
            .toList(),
        request.getWritesList().stream()
            .map(write -> new Transaction.In<>(write.getKeyspace(), write(write)))
            .toList(),
        RequestReader.identity(request.hasIdentity(), request.getIdentity()));
  }

  private static TxnCondition condition(TxnRequest.Check check) {
    Bytes key = bytes(check.getKey());
    return switch (check.getKindCase()) {
      case IF_VERSION -> new TxnCondition.IfVersion(key, check.getIfVersion());
      case IF_VALUE -> new TxnCondition.IfValue(key, bytes(check.getIfValue()));
      case IF_HELD -> new TxnCondition.IfHeld(key, check.getIfHeld());
      case IF_COUNT -> new TxnCondition.IfCount(key, bytes(check.getEnd()), check.getIfCount());
      case IF_ABSENT, KIND_NOT_SET -> {
        if (!check.getIfAbsent()) {
          throw Errors.invalid(
              "EMPTY_OPERATION",
              "a check needs if_absent, if_version, if_value, if_held or if_count");
        }
        yield new TxnCondition.IfAbsent(key);
      }
    };
  }

  private static TxnWrite write(TxnRequest.Write write) {
    if (write.hasPut()) {
      return new TxnWrite.Put(bytes(write.getKey()), bytes(write.getPut()), write.getTtlMs());
    }
    if (write.hasIncrement()) {
      return new TxnWrite.Increment(bytes(write.getKey()), write.getIncrement(), write.getTtlMs());
    }
    if (write.getSetTtl()) {
      return new TxnWrite.SetTtl(bytes(write.getKey()), write.getTtlMs());
    }
    if (!write.getDelete()) {
      throw Errors.invalid("EMPTY_OPERATION", "a write needs put, delete, increment or set_ttl");
    }
    return new TxnWrite.Delete(bytes(write.getKey()));
  }

  static TxnResponse response(Transaction.Done done, LongUnaryOperator ttlMsUntil) {
    return TxnResponse.newBuilder()
        .setTransaction(done.id())
        .addAllReads(
            done.reads().stream().map(found -> ResponseMapper.get(found, ttlMsUntil)).toList())
        .addAllVersions(done.writes().versions())
        .addAllExisted(done.writes().eachExisted())
        .addAllReceipts(done.writes().receipts().stream().map(Responses::receipt).toList())
        .build();
  }

  static TurnResponse turn(ServingNode node, TurnRequest request) {
    ContentionRequest.Step step =
        switch (request.getStep()) {
          case JOIN -> ContentionRequest.Step.JOIN;
          case JOIN_AFTER_CONFLICT -> ContentionRequest.Step.JOIN_AFTER_CONFLICT;
          case LEAVE -> ContentionRequest.Step.LEAVE;
          case LEAVE_AFTER_WRITE -> ContentionRequest.Step.LEAVE_AFTER_WRITE;
          case UNRECOGNIZED ->
              throw Errors.invalid("EMPTY_OPERATION", "this node does not know the turn's step");
        };
    var turn = new ContentionRequest(bytes(request.getKey()), request.getTicket(), step);
    boolean mayGoOn =
        node.requests().takeTurn(CallRunner.caller(), request.getKeyspace(), turn).orThrow();
    return TurnResponse.newBuilder().setWaiting(!mayGoOn).build();
  }
}
