package io.ringhold.server.edge.kv;

import static io.ringhold.server.wire.RequestReader.bytes;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.MapRequest;
import io.ringhold.api.v1.MapResponse;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.calls.OperationTimes;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.Scan;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.request.Write;
import io.ringhold.server.time.Timing;
import io.ringhold.server.wire.RequestReader;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// The gRPC service for clients. It only translates: to the request layer, and its results back.
@GrpcService
public class KeyValueService extends KvGrpc.KvImplBase {
  /// When a client has not taken a page for so long, what was read ahead of it is read again later.
  private static final Duration READ_AHEAD_KEPT = Duration.ofSeconds(1);

  private final NodeHolder nodes;
  private final OperationTimes times;
  private final Timing timing;

  KeyValueService(NodeHolder nodes, OperationTimes times, Timing timing) {
    this.nodes = nodes;
    this.times = times;
    this.timing = timing;
  }

  private Requests requests() {
    return nodes.serving().requests();
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> answer) {
    write(answer, () -> Questions.write(request), Answers::put);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> answer) {
    write(answer, () -> Questions.write(request), Answers::delete);
  }

  @Override
  public void batch(BatchRequest request, StreamObserver<BatchResponse> answer) {
    write(answer, () -> Questions.write(request), Answers::batch);
  }

  private <T> void write(
      StreamObserver<T> answer, Supplier<Write> write, Function<Write.Done, T> response) {
    Calls.later(
        answer,
        () ->
            requests()
                .write(Calls.caller(), write.get())
                .thenApply(result -> response.apply(result.orThrow())));
  }

  private <R, T> void ask(
      StreamObserver<T> answer,
      BiFunction<Requests, Caller, Result<R>> request,
      Function<R, T> response) {
    Calls.unary(answer, () -> response.apply(request.apply(requests(), Calls.caller()).orThrow()));
  }

  @Override
  public void get(GetRequest get, StreamObserver<GetResponse> answer) {
    ask(
        answer,
        (requests, caller) ->
            requests.get(
                caller,
                get.getKeyspace(),
                bytes(get.getKey()),
                RequestReader.askedLevel(get.getLevel())),
        Answers::get);
  }

  @Override
  public void getSiblings(GetSiblingsRequest get, StreamObserver<Siblings> answer) {
    ask(
        answer,
        (requests, caller) ->
            requests.getValues(caller, get.getKeyspace(), bytes(get.getKey()), get.getR()),
        Answers::siblings);
  }

  @Override
  public void update(UpdateRequest request, StreamObserver<Siblings> answer) {
    ask(
        answer,
        (requests, caller) -> requests.update(caller, Questions.update(request)),
        Answers::siblings);
  }

  @Override
  public void acquireLease(AcquireLeaseRequest request, StreamObserver<PutResponse> answer) {
    ask(
        answer,
        (requests, caller) ->
            requests.acquireLease(caller, Questions.write(request), request.getWaitMs()),
        Answers::put);
  }

  @Override
  public void renewLease(RenewLeaseRequest renew, StreamObserver<PutResponse> answer) {
    ask(
        answer,
        (requests, caller) ->
            requests.renewLease(
                caller, renew.getKeyspace(), bytes(renew.getKey()), renew.getToken()),
        Answers::put);
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanPage> answer) {
    Calls.streaming(
        answer,
        pages -> {
          Scan scan = requests().scan(Calls.caller(), Questions.scan(request)).orThrow();
          while (scan.hasNext()) {
            if (!pages.isTakenWithin(READ_AHEAD_KEPT)) {
              scan.forgetReadAhead();
              pages.awaitTaken();
            }
            pages.sendNow(Answers.page(scan.next().orThrow()));
          }
        });
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> answer) {
    Calls.streaming(
        answer,
        pages -> {
          Watcher.Options options = Questions.watch(request);
          Watcher watcher = requests().watch(Calls.caller(), options).orThrow();
          pages.sendNow(
              Answers.page(watcher.progress())
                  .setBeganAfterVersion(options.beginsAfterVersion())
                  .build());
          while (watcher.hasNext()) {
            if (!pages.isTakenWithin(timing.stall())) {
              watcher.stalled();
              return;
            }
            pages.sendNow(Answers.page(watcher.next().orThrow()).build());
          }
        });
  }

  @Override
  public void sql(SqlRequest request, StreamObserver<SqlResponse> answer) {
    Calls.unary(
        answer,
        () -> {
          SqlResponse whole =
              Answers.rows(
                  nodes
                      .serving()
                      .statements()
                      .run(Calls.caller(), request.getStatement(), request.getCursor()));
          CallMemory.current().sends(whole.getSerializedSize());
          return whole;
        });
  }

  @Override
  public void pipeline(PipelineRequest request, StreamObserver<PipelineResponse> answer) {
    new Pipeline(this, times, answer).run(request);
  }

  @Override
  public void clusterMap(ClusterMapRequest request, StreamObserver<ClusterMapResponse> answer) {
    Calls.unary(answer, () -> Maps.of(nodes.serving()));
  }

  @Override
  @Deprecated
  public void map(MapRequest request, StreamObserver<MapResponse> answer) {
    Calls.unary(answer, () -> EqualArcs.of(Maps.of(nodes.serving())));
  }
}
