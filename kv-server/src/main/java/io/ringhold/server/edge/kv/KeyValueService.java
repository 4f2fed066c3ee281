package io.ringhold.server.edge.kv;

import static io.ringhold.server.wire.RequestReader.bytes;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.DeleteRangeRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.GetManyRequest;
import io.ringhold.api.v1.GetManyResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RangeStep;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.MethodTable;
import io.ringhold.server.edge.calls.OperationMetrics;
import io.ringhold.server.edge.calls.ResponseStream;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.edge.load.MessageBatcher;
import io.ringhold.server.edge.load.OverloadMonitor;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.SiblingValues;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.time.Timing;
import io.ringhold.server.wire.RequestReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// The clients' `Kv` gRPC service. It passes each RPC to [Requests], and converts the result.
///
/// It implements only those methods of `AsyncService` that a [PipelineHandler] calls.
@GrpcService
public class KeyValueService implements BindableService, KvGrpc.AsyncService {
  /// How long a scan keeps the rows that it has read ahead while the client takes no page.
  private static final Duration READ_AHEAD_KEPT = Duration.ofSeconds(1);

  private final NodeHolder nodes;
  private final OperationMetrics metrics;
  private final Timing timing;
  private final MessageBatcher batcher;

  KeyValueService(
      NodeHolder nodes, OperationMetrics metrics, Timing timing, OverloadMonitor overload) {
    this.batcher = overload.batcher();
    this.nodes = nodes;
    this.metrics = metrics;
    this.timing = timing;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new MethodTable(KvGrpc.getServiceDescriptor(), nodes)
            .raw(KvGrpc.getPutMethod(), BatchedUnaryMethod.ofWrites(batcher, this::put))
            .raw(KvGrpc.getDeleteMethod(), BatchedUnaryMethod.ofWrites(batcher, this::delete))
            .raw(KvGrpc.getEditMethod(), BatchedUnaryMethod.ofWrites(batcher, this::edit))
            .raw(
                KvGrpc.getBatchMethod(),
                (batch, answer) ->
                    write(answer, () -> RequestMapper.write(batch), ResponseMapper::batch))
            .raw(KvGrpc.getTxnMethod(), this::txn)
            .unary(KvGrpc.getTurnMethod(), TxnMapper::turn)
            .raw(KvGrpc.getGetMethod(), BatchedUnaryMethod.ofReads(batcher, this::get))
            .raw(
                KvGrpc.getGetSiblingsMethod(),
                BatchedUnaryMethod.ofReads(batcher, this::getSiblings))
            .raw(KvGrpc.getUpdateMethod(), BatchedUnaryMethod.ofWrites(batcher, this::update))
            .rawStream(
                KvGrpc.getPipelineMethod(), (requests, answer) -> newPipeline(answer).run(requests))
            .rawBidiStream(KvGrpc.getStreamingPipelineMethod(), this::newPipeline)
            .unary(KvGrpc.getGetManyMethod(), KeyValueService::getMany)
            .unary(KvGrpc.getDeleteManyMethod(), KeyValueService::deleteMany)
            .unary(KvGrpc.getCountMethod(), KeyValueService::count)
            .unary(KvGrpc.getDeleteRangeMethod(), KeyValueService::deleteRange)
            .unary(KvGrpc.getAcquireLeaseMethod(), KeyValueService::acquire)
            .unary(KvGrpc.getRenewLeaseMethod(), KeyValueService::renew)
            .unary(KvGrpc.getSqlMethod(), KeyValueService::run)
            .unary(KvGrpc.getClusterMapMethod(), (node, _) -> ShardMaps.of(node))
            .unary(KvGrpc.getMapMethod(), (node, _) -> LegacyShardMap.of(ShardMaps.of(node)))
            .stream(KvGrpc.getScanMethod(), KeyValueService::scan)
            .stream(KvGrpc.getWatchMethod(), this::watch)
            .all();
  }

  private PipelineHandler newPipeline(StreamObserver<PipelineResponse> client) {
    return new PipelineHandler(this, metrics, batcher, this::shardOf, client);
  }

  private int shardOf(PipelineRequest.One request) {
    return switch (request.getRequestCase()) {
      case PUT -> shardOf(request.getPut().getKeyspace(), request.getPut().getKey());
      case DELETE -> shardOf(request.getDelete().getKeyspace(), request.getDelete().getKey());
      case EDIT -> shardOf(request.getEdit().getKeyspace(), request.getEdit().getKey());
      case GET, TXN, GET_SIBLINGS, UPDATE, REQUEST_NOT_SET -> MessageBatcher.NO_SHARD;
    };
  }

  private int shardOf(String keyspace, ByteString key) {
    return nodes.servingOrNull() instanceof ServingNode node
        ? node.requests().raftShardOf(keyspace, bytes(key)).orElse(MessageBatcher.NO_SHARD)
        : MessageBatcher.NO_SHARD;
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> answer) {
    write(answer, () -> RequestMapper.write(request), ResponseMapper::put);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> answer) {
    write(answer, () -> RequestMapper.write(request), ResponseMapper::delete);
  }

  @Override
  public void edit(EditRequest request, StreamObserver<EditResponse> answer) {
    write(answer, () -> RequestMapper.write(request), ResponseMapper::edit);
  }

  private <T> void write(
      StreamObserver<T> answer,
      Supplier<StrongWrite> write,
      Function<StrongWrite.Done, T> response) {
    CallRunner.later(
        answer, () -> nodes.requests().write(CallRunner.caller(), write.get()).thenApply(response));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
    CallRunner.later(
        answer,
        () -> {
          Requests requests = nodes.requests();
          return requests
              .transact(CallRunner.caller(), TxnMapper.of(request))
              .thenApply(done -> TxnMapper.response(done, requests::ttlMsUntil));
        });
  }

  @Override
  public void get(GetRequest get, StreamObserver<GetResponse> answer) {
    CallRunner.later(answer, () -> read(nodes.requests(), get));
  }

  private static CompletableFuture<GetResponse> read(Requests requests, GetRequest get) {
    var level = RequestReader.askedLevel(get.getLevel());
    return requests
        .get(CallRunner.caller(), get.getKeyspace(), bytes(get.getKey()), level)
        .thenApply(found -> {
          GetResponse response = ResponseMapper.get(found, requests::ttlMsUntil);
          return found.isContested()
              ? response.toBuilder().setTicket(requests.newTicket()).build()
              : response;
        });
  }

  @Override
  public void getSiblings(GetSiblingsRequest get, StreamObserver<Siblings> answer) {
    CallRunner.later(answer, () -> read(nodes.requests(), get).thenApply(ResponseMapper::siblings));
  }

  private static CompletableFuture<SiblingValues> read(Requests requests, GetSiblingsRequest get) {
    return requests.getValues(
        CallRunner.caller(), get.getKeyspace(), bytes(get.getKey()), get.getR());
  }

  @Override
  public void update(UpdateRequest request, StreamObserver<Siblings> answer) {
    CallRunner.later(
        answer,
        () ->
            nodes
                .requests()
                .update(CallRunner.caller(), RequestMapper.update(request))
                .thenApply(ResponseMapper::siblings));
  }

  private static GetManyResponse getMany(ServingNode node, GetManyRequest get) {
    Requests requests = node.requests();
    var keys = get.getKeysList().stream().map(RequestReader::bytes).toList();
    var level = RequestReader.askedLevel(get.getLevel());
    var response = GetManyResponse.newBuilder();
    for (var found :
        requests.getMany(CallRunner.caller(), get.getKeyspace(), keys, level).orThrow()) {
      response.addAnswers(ResponseMapper.get(found, requests::ttlMsUntil));
    }
    return response.build();
  }

  private static BatchResponse deleteMany(ServingNode node, DeleteManyRequest delete) {
    var keys = delete.getKeysList().stream().map(RequestReader::bytes).toList();
    var condition = RequestReader.condition(delete);
    var identity = RequestReader.identity(delete.hasIdentity(), delete.getIdentity());
    var done =
        node.requests()
            .deleteMany(CallRunner.caller(), delete.getKeyspace(), keys, condition, identity);
    return ResponseMapper.batch(done.orThrow());
  }

  private static RangeStep count(ServingNode node, CountRequest range) throws InterruptedException {
    var start = bytes(range.getStart());
    var end = bytes(range.getEnd());
    var level = RequestReader.askedLevel(range.getLevel());
    Caller caller = CallRunner.caller();
    String snapshot =
        range.hasSnapshot()
            ? range.getSnapshot()
            : range.getNoSnapshot()
                ? null
                : node.requests().defaultSnapshot(caller, range.getKeyspace(), level);
    return ResponseMapper.step(
        node.requests().count(caller, range.getKeyspace(), start, end, level, snapshot).orThrow());
  }

  private static RangeStep deleteRange(ServingNode node, DeleteRangeRequest range) {
    var start = bytes(range.getStart());
    var end = bytes(range.getEnd());
    return ResponseMapper.step(
        node.requests()
            .deleteRange(CallRunner.caller(), range.getKeyspace(), start, end, range.getAll())
            .orThrow());
  }

  private static PutResponse acquire(ServingNode node, AcquireLeaseRequest lease) {
    StrongWrite write = RequestMapper.write(lease);
    return ResponseMapper.put(
        node.requests().acquireLease(CallRunner.caller(), write, lease.getWaitMs()).orThrow());
  }

  private static PutResponse renew(ServingNode node, RenewLeaseRequest lease) {
    Result<StrongWrite.Done> renewed =
        node.requests()
            .renewLease(
                CallRunner.caller(), lease.getKeyspace(), bytes(lease.getKey()), lease.getToken());
    return ResponseMapper.put(renewed.orThrow());
  }

  private static SqlResponse run(ServingNode node, SqlRequest sql) throws InterruptedException {
    if (sql.getEndSnapshot()) {
      node.statements().endSnapshot(CallRunner.caller(), () -> SqlRequestMapper.of(sql));
      return SqlResponse.getDefaultInstance();
    }
    SqlResponse whole =
        ResponseMapper.rows(
            node.statements().run(CallRunner.caller(), () -> SqlRequestMapper.of(sql)));
    CallMemory.current().sends(whole.getSerializedSize());
    return whole;
  }

  private static void scan(ServingNode node, ScanRequest request, ResponseStream<ScanPage> pages)
      throws InterruptedException {
    PagedScan scan =
        node.requests().scan(CallRunner.caller(), RequestMapper.scan(request)).orThrow();
    while (scan.hasNext()) {
      if (!pages.isTakenWithin(READ_AHEAD_KEPT)) {
        scan.discardReadAhead();
        pages.awaitTaken();
      }
      PagedScan.Page page = scan.next().orThrow();
      pages.sendNow(ResponseMapper.page(page));
      if (page.resume() == null) {
        node.requests().endSnapshot(page.snapshot());
      }
    }
  }

  private void watch(ServingNode node, WatchRequest request, ResponseStream<WatchResponse> pages)
      throws InterruptedException {
    Watcher.Options options = RequestMapper.watch(request);
    Watcher watcher = node.requests().watch(CallRunner.caller(), options).orThrow();
    WatchResponse.Builder first = ResponseMapper.page(watcher.progress());
    pages.sendNow(first.setBeganAfterVersion(options.beginsAfterVersion()).build());
    while (watcher.hasNext()) {
      if (!pages.isTakenWithin(timing.stall())) {
        watcher.stalled();
        return;
      }
      pages.sendNow(ResponseMapper.page(watcher.next().orThrow()).build());
    }
  }
}
