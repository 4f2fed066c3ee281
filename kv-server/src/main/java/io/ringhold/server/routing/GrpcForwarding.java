package io.ringhold.server.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.AskShardsRequest;
import io.ringhold.api.peer.v1.AskShardsResponse;
import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ShardTimeRequest;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.peer.v1.TransactResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.PeerBatcher;
import io.ringhold.server.tracing.RequestSpan;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.ForwardedRequests;
import io.ringhold.server.wire.HistoryMessages;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.Responses;
import io.ringhold.server.wire.ShardScanMessages;
import io.ringhold.txn.TxnCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Forwards requests to other nodes over gRPC, and converts their responses and errors back into
/// write outcomes and read answers.
public final class GrpcForwarding implements Forwarding {
  /// A transaction step with less time left is sent alone, or it would cut short a shared RPC.
  private static final Duration SHARED_STEP_TIME_MIN = Duration.ofMillis(500);

  private final PeerClients peers;
  private final Map<String, PeerBatcher<AskShardsCall.Part>> steps = new ConcurrentHashMap<>();
  private final Map<String, PeerPipeline> pipelines = new ConcurrentHashMap<>();

  public GrpcForwarding(PeerClients peers) {
    this.peers = peers;
  }

  /// Returns a traced forwarder. It batches separately, as an RPC's header can name only one trace.
  @Override
  public Forwarding tracedBy(RequestSpan span) {
    return new GrpcForwarding(new PeerClients(peers, span));
  }

  private PeerPipeline pipeline(String node) {
    return pipelines.computeIfAbsent(node, _ -> new PeerPipeline(peers, node));
  }

  @Override
  public CompletableFuture<Outcome> write(
      String node, Keyspace keyspace, Command.Write write, Deadline deadline) {
    return interpreted(send(pipeline(node), keyspace, write, deadline), ErrorReader::outcome);
  }

  /// Forwards a write. A batch with only one operation is sent as a plain put, delete or edit.
  private static CompletableFuture<Outcome> send(
      PeerPipeline to, Keyspace keyspace, Command.Write write, Deadline deadline) {
    if (write.operations().size() > 1) {
      return to.call(KvGrpc.getBatchMethod(), ForwardedRequests.batch(keyspace, write), deadline)
          .thenApply(Responses::outcome);
    }
    var one = PipelineRequest.One.newBuilder();
    return switch (write.operations().getFirst()) {
      case Operation.Put put ->
          to.submit(one.setPut(ForwardedRequests.put(keyspace, write, put)), deadline)
              .thenApply(response -> Responses.outcome(response.getPut()));
      case Operation.Delete delete ->
          to.submit(one.setDelete(ForwardedRequests.delete(keyspace, write, delete)), deadline)
              .thenApply(response -> Responses.outcome(response.getDelete()));
      case Operation.Edit edit ->
          to.call(KvGrpc.getEditMethod(), ForwardedRequests.edit(keyspace, write, edit), deadline)
              .thenApply(Responses::outcome);
    };
  }

  @Override
  public CompletableFuture<QueryResult> get(
      String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline) {
    var get =
        PipelineRequest.One.newBuilder().setGet(ForwardedRequests.get(keyspace, userKey, level));
    CompletableFuture<QueryResult> answer =
        pipeline(node).submit(get, deadline).thenApply(one -> Responses.answer(one.getGet()));
    return interpreted(answer, GrpcForwarding::refusedRead);
  }

  @Override
  public QueryResult scan(
      String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline) throws NoAnswer {
    var request = ShardScanMessages.request(shard, page, level);
    return ask(() -> scanShard(node, request, deadline), GrpcForwarding::refusedRead);
  }

  @Override
  public Outcome.Written acquire(
      String node, Keyspace keyspace, Command.Write write, long waitMs, Deadline deadline)
      throws NoAnswer {
    var request = ForwardedRequests.acquire(keyspace, write, waitMs);
    return Responses.outcome(askOrThrow(() -> peers.kv(node, deadline).acquireLease(request)));
  }

  @Override
  public Outcome.Written renew(
      String node, Keyspace keyspace, Command.Renew renew, Deadline deadline) throws NoAnswer {
    var request = ForwardedRequests.renew(keyspace, renew);
    return Responses.outcome(askOrThrow(() -> peers.kv(node, deadline).renewLease(request)));
  }

  @Override
  public ChangeHistory.Page history(String node, ChangeHistory.Query query, Deadline deadline)
      throws NoAnswer {
    var request = HistoryMessages.request(query);
    return HistoryMessages.page(
        askOrThrow(() ->
            inBatch(node, one -> one.setHistory(request), deadline)
                .map(AskShardsResponse::getHistory)
                .orElseGet(
                    () -> peers.admin(peers.node(node).storeId(), deadline).readHistory(request))));
  }

  @Override
  public CompletableFuture<Outcome.Replied> transact(
      String node, int shard, Command.Transact step, DiskUse use, Deadline deadline) {
    var request =
        TransactRequest.newBuilder()
            .setShard(shard)
            .setCommand(Responses.wrap(TxnCodec.encode(step.step())))
            .setOnlyReads(use == DiskUse.TEMPORARY)
            .setOnlyDeletes(use == DiskUse.FREES)
            .build();
    var replied =
        completedFuture(request)
            .thenCompose(_ -> withOtherSteps(node, request, deadline))
            .thenCompose(shared ->
                shared.isPresent()
                    ? completedFuture(shared.get().getTransact())
                    : peers.transact(node, request, deadline))
            .thenApply(GrpcForwarding::replied);
    return interpreted(replied, _ -> Optional.empty());
  }

  private static Outcome.Replied replied(TransactResponse response) {
    return new Outcome.Replied(
        Responses.receipt(response.getReceipt()),
        TxnCodec.reply(RequestReader.bytes(response.getReply())));
  }

  /// Sends a transaction step in an RPC with others. If empty, the caller must send it alone.
  private CompletableFuture<Optional<AskShardsResponse>> withOtherSteps(
      String node, TransactRequest step, Deadline deadline) {
    var part = part(node, one -> one.setTransact(step), deadline);
    if (!part.isSmall() || deadline.remainingNanos() < SHARED_STEP_TIME_MIN.toNanos()) {
      return completedFuture(Optional.empty());
    }
    steps
        .computeIfAbsent(node, _ -> PeerBatcher.withinScopes(AskShardsCall::sendByEarliestDeadline))
        .add(part);
    return part.response();
  }

  @Override
  public boolean take(String node, Keyspace keyspace, ContentionRequest turn, Deadline deadline)
      throws NoAnswer {
    var request = ForwardedRequests.turn(keyspace, turn);
    return !askOrThrow(() -> peers.kv(node, deadline).turn(request)).getWaiting();
  }

  @Override
  public long timeMs(String node, int shard, Deadline deadline) throws NoAnswer {
    var request = ShardTimeRequest.newBuilder().setShard(shard).build();
    return askOrThrow(() -> peers.peer(node, deadline).shardTime(request)).getAppliedAtMs();
  }

  @Override
  public List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline)
      throws NoAnswer {
    var request = PinShardRequest.newBuilder().setShard(shard).setPin(pin);
    switch (step) {
      case PinStep.Ready _ -> request.setReady(true);
      case PinStep.Take(var arc, var holds, var readers) ->
          request
              .addAllReaders(readers)
              .getTakeBuilder()
              .setArcStart(arc.start())
              .setArcEnd(arc.end())
              .setHolds(holds);
      case PinStep.Confirm(var committed) -> request.getConfirmBuilder().addAllCommitted(committed);
      case PinStep.TakeHash(var hash) -> request.setTakeHash(hash);
      case PinStep.Drop(var readers) -> request.setDrop(true).addAllReaders(readers);
    }
    return askOrThrow(() ->
            inBatch(node, one -> one.setPin(request), deadline)
                .map(AskShardsResponse::getPin)
                .orElseGet(() -> peers.peer(node, deadline).pinShard(request.build())))
        .getCommittedList();
  }

  @Override
  public QueryResult.Page pinnedPage(
      String node, String pin, int shard, Query.Scan page, Deadline deadline) throws NoAnswer {
    var request =
        ShardScanMessages.request(shard, page, new ReadLevel.Stale()).toBuilder()
            .setPin(pin)
            .build();
    return askOrThrow(() -> scanShard(node, request, deadline));
  }

  private QueryResult.Page scanShard(String node, ScanShardRequest request, Deadline deadline) {
    return ShardScanMessages.page(
        inBatch(node, one -> one.setScan(request), deadline)
            .map(AskShardsResponse::getScan)
            .orElseGet(() -> peers.peer(node, deadline).scanShard(request)));
  }

  /// Shares an RPC with parallel tasks, and waits. If empty, the caller must send the request.
  private Optional<AskShardsResponse> inBatch(
      String node, UnaryOperator<AskShardsRequest.One.Builder> setter, Deadline deadline) {
    var part = part(node, setter, deadline);
    return NodeBatch.offer(part) ? part.await() : Optional.empty();
  }

  private AskShardsCall.Part part(
      String node, UnaryOperator<AskShardsRequest.One.Builder> setter, Deadline deadline) {
    var request = setter.apply(AskShardsRequest.One.newBuilder()).build();
    return new AskShardsCall.Part(
        node, peers.peer(node, deadline), request, new CompletableFuture<>());
  }

  private static Optional<QueryResult> refusedRead(StatusRuntimeException e) {
    return ErrorReader.refusal(e).map(QueryResult.Refused::new);
  }

  private static <T> T askOrThrow(Supplier<T> call) throws NoAnswer {
    return ask(call, _ -> Optional.empty());
  }

  /// Runs a blocking call. `meaning` maps an error that the other node has answered to a result, or
  /// to empty to have it thrown. Any other gRPC error becomes a `NoAnswer`.
  private static <T> T ask(Supplier<T> call, Function<StatusRuntimeException, Optional<T>> meaning)
      throws NoAnswer {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      return interpret(e, meaning);
    }
  }

  private static <T> T interpret(
      StatusRuntimeException e, Function<StatusRuntimeException, Optional<T>> meaning)
      throws NoAnswer {
    if (ErrorReader.info(e).isEmpty()) {
      throw new NoAnswer(e.getStatus().getCode().name(), ErrorReader.isNeverSent(e));
    }
    return meaning.apply(e).orElseThrow(() -> ErrorReader.failure(e));
  }

  private static <T> CompletableFuture<T> interpreted(
      CompletableFuture<T> call, Function<StatusRuntimeException, Optional<T>> meaning) {
    return call.exceptionallyCompose(thrown -> {
      try {
        return thrown.getCause() instanceof StatusRuntimeException e
            ? completedFuture(interpret(e, meaning))
            : call;
      } catch (NoAnswer e) {
        return CompletableFuture.failedFuture(e);
      }
    });
  }
}
