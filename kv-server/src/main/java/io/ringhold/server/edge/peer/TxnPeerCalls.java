package io.ringhold.server.edge.peer;

import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.PinShardResponse;
import io.ringhold.api.peer.v1.ShardTimeRequest;
import io.ringhold.api.peer.v1.ShardTimeResponse;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.peer.v1.TransactResponse;
import io.ringhold.ring.Arc;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.PinDispatcher;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.Responses;
import io.ringhold.txn.TxnCodec;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Handles the peer RPCs that run a step of a transaction or snapshot on a local shard. The
/// coordinating node has already checked its caller's permissions.
final class TxnPeerCalls {
  private TxnPeerCalls() {}

  static CompletableFuture<TransactResponse> transact(ServingNode node, TransactRequest request) {
    var step = new Command.Transact(TxnCodec.command(RequestReader.bytes(request.getCommand())));
    var dispatch = new DispatchContext(CallRunner.deadline(), true, CallRunner.span());
    DiskUse use =
        request.getOnlyDeletes()
            ? DiskUse.FREES
            : request.getOnlyReads() ? DiskUse.TEMPORARY : DiskUse.GROWS;
    CallMemory memory = CallMemory.current();
    // A reply may be large, and the shard's own thread has no time to encode it.
    return node.requests()
        .strong()
        .coordinators()
        .applyStep(request.getShard(), step, use, dispatch, memory)
        .thenApplyAsync(replied -> response(replied, memory), node.requests().time()::execute);
  }

  private static TransactResponse response(Outcome.Replied replied, CallMemory memory) {
    memory.sends(replied.reply().answerBytes());
    return TransactResponse.newBuilder()
        .setReceipt(Responses.receipt(replied.receipt()))
        .setReply(Responses.wrap(TxnCodec.encode(replied.reply())))
        .build();
  }

  static ShardTimeResponse shardTime(ServingNode node, ShardTimeRequest request)
      throws InterruptedException {
    long atMs =
        node.requests()
            .strong()
            .leaders()
            .timeMs(request.getShard(), new DispatchContext(CallRunner.deadline(), true));
    return ShardTimeResponse.newBuilder().setAppliedAtMs(atMs).build();
  }

  static PinShardResponse pin(ServingNode node, PinShardRequest request)
      throws InterruptedException {
    PinShardRequest.Take take = request.getTake();
    PinStep step =
        switch (request.getStepCase()) {
          case READY -> new PinStep.Ready();
          case TAKE ->
              new PinStep.Take(
                  new Arc(take.getArcStart(), take.getArcEnd()),
                  take.getHolds(),
                  request.getReadersList());
          case CONFIRM -> new PinStep.Confirm(Set.copyOf(request.getConfirm().getCommittedList()));
          case TAKE_HASH -> new PinStep.TakeHash(request.getTakeHash());
          case DROP -> new PinStep.Drop(request.getReadersList());
          case STEP_NOT_SET -> throw Errors.invalid("EMPTY_OPERATION", "the request has no step");
        };
    List<Long> committed =
        pins(node).step(request.getPin(), request.getShard(), step, CallRunner.deadline());
    return PinShardResponse.newBuilder().addAllCommitted(committed).build();
  }

  static PinDispatcher.Here pins(ServingNode node) {
    return node.requests().strong().snapshots().calls().here();
  }
}
