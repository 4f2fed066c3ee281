package io.ringhold.client;

import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import java.util.List;
import java.util.stream.Stream;

/// Sends a [Txn] to the leader that [AnchorRouting] picks, which coordinates it.
record TxnCall(ShardCaller calls, ProtoMapper.Guard guard) {
  TxnResult run(TxnRequest asked) {
    TxnRequest request = guard.wire().hasFence() ? fenced(asked) : asked;
    ShardCaller.Routing routing = AnchorRouting.of(request);
    TxnResponse answer =
        request.getWritesCount() == 0
            ? calls.read(KvGrpc.getTxnMethod(), routing, request)
            : calls.write(
                KvGrpc.getTxnMethod(),
                routing,
                identity -> request.toBuilder().setIdentity(identity).build());
    return new TxnResult(
        answer.getTransaction(),
        answer.getReadsList().stream().map(ProtoMapper::read).toList(),
        answer.getVersionsList(),
        answer.getExistedList(),
        answer.getReceiptsList().stream().map(ProtoMapper::receipt).toList());
  }

  /// Adds a check that the fence's lease is held, last, so the caller's checks keep their indexes.
  private TxnRequest fenced(TxnRequest asked) {
    var fence = guard.inTransaction();
    List<String> keyspaces =
        (asked.getWritesCount() == 0 ? keys(asked).limit(1) : written(asked))
            .map(QualifiedKey::keyspace)
            .distinct()
            .toList();
    if (keyspaces.size() > 1) {
      throw new IllegalArgumentException(
          "a fence protects one keyspace, but the transaction writes to %s; nothing was changed. Name the lease with Txn.ifHeld instead"
              .formatted(keyspaces));
    }
    var request = asked.toBuilder();
    for (String keyspace : keyspaces) {
      request.addChecks(
          TxnRequest.Check.newBuilder()
              .setKeyspace(keyspace)
              .setKey(fence.getLease())
              .setIfHeld(fence.getToken()));
    }
    return request.build();
  }

  private static Stream<QualifiedKey> keys(TxnRequest request) {
    return Stream.concat(
        written(request),
        Stream.concat(
            request.getChecksList().stream()
                .map(one -> new QualifiedKey(one.getKeyspace(), one.getKey())),
            request.getReadsList().stream()
                .map(one -> new QualifiedKey(one.getKeyspace(), one.getKey()))));
  }

  private static Stream<QualifiedKey> written(TxnRequest request) {
    return request.getWritesList().stream()
        .map(one -> new QualifiedKey(one.getKeyspace(), one.getKey()));
  }
}
