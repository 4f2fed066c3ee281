package io.ringhold.server.edge.kv;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.Condition;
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
import io.ringhold.available.Verb;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.calls.OperationTimes;
import io.ringhold.server.edge.history.Histories;
import io.ringhold.server.edge.history.Watcher;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;

/// The service for clients. Each method reads as its journey: check, write or read the shard,
/// answer.
@GrpcService
public class KeyValueService extends KvGrpc.KvImplBase {
  private final NodeHolder nodes;
  private final OperationTimes times;
  private final Histories histories;
  private final LeaseCalls leases = new LeaseCalls();

  KeyValueService(NodeHolder nodes, OperationTimes times, Histories histories) {
    this.histories = histories;
    this.nodes = nodes;
    this.times = times;
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> answer) {
    Calls.unary(answer, () -> put(nodes.serving(), request));
  }

  public static PutResponse put(ServingNode node, PutRequest request) throws InterruptedException {
    Verb verb =
        request.getTtlMs() != 0
            ? Verb.TIME_TO_LIVE
            : verb(request.getCondition(), request.hasIdentity());
    Keyspace keyspace = Keyspaces.named(node, request.getKeyspace(), verb);
    return Responses.put(
        node.calls().write(keyspace, Requests.put(keyspace, request), Calls.caller()));
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> answer) {
    Calls.reading(answer, 0, () -> get(nodes.serving(), request));
  }

  public static GetResponse get(ServingNode node, GetRequest request) throws InterruptedException {
    Verb verb = request.hasLevel() ? Verb.READ_LEVEL : Verb.VERSION_AND_RECEIPT;
    Keyspace keyspace = Keyspaces.named(node, request.getKeyspace(), verb);
    return Responses.get(
        request.getKey(),
        node.calls()
            .get(
                keyspace,
                Requests.key(keyspace, request.getKey()),
                Requests.level(request.getLevel()),
                Calls.caller()));
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> answer) {
    Calls.unary(answer, () -> delete(nodes.serving(), request));
  }

  public static DeleteResponse delete(ServingNode node, DeleteRequest request)
      throws InterruptedException {
    Keyspace keyspace =
        Keyspaces.named(
            node, request.getKeyspace(), verb(request.getCondition(), request.hasIdentity()));
    return Responses.delete(
        node.calls().write(keyspace, Requests.delete(keyspace, request), Calls.caller()));
  }

  /// The most that a write asks for, so that a refusal names it.
  private static Verb verb(Condition condition, boolean hasIdentity) {
    if (condition.getSerializedSize() > 0) {
      return Verb.CONDITION;
    }
    return hasIdentity ? Verb.EXACTLY_ONCE : Verb.VERSION_AND_RECEIPT;
  }

  @Override
  public void getSiblings(GetSiblingsRequest request, StreamObserver<Siblings> answer) {
    Calls.reading(answer, 0, () -> AvailableCalls.get(nodes.serving(), request));
  }

  @Override
  public void update(UpdateRequest request, StreamObserver<Siblings> answer) {
    Calls.unary(answer, () -> AvailableCalls.update(nodes.serving(), request));
  }

  @Override
  public void batch(BatchRequest request, StreamObserver<BatchResponse> answer) {
    Calls.unary(answer, () -> Batches.write(nodes.serving(), request));
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanPage> answer) {
    Calls.streaming(answer, pages -> new Scan(nodes.serving(), request).sendTo(pages));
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

  @Override
  public void sql(SqlRequest request, StreamObserver<SqlResponse> answer) {
    Calls.unary(answer, () -> Statements.run(nodes.serving(), request));
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> answer) {
    Calls.streaming(
        answer, responses -> watch(nodes.serving(), histories, request).sendTo(responses));
  }

  public static Watcher watch(ServingNode node, Histories histories, WatchRequest request)
      throws InterruptedException {
    return new Watcher(
        node, histories, Keyspaces.named(node, request.getKeyspace(), Verb.WATCH), request);
  }

  @Override
  public void acquireLease(AcquireLeaseRequest request, StreamObserver<PutResponse> answer) {
    Calls.unary(answer, () -> leases.acquire(nodes.serving(), request));
  }

  @Override
  public void renewLease(RenewLeaseRequest request, StreamObserver<PutResponse> answer) {
    Calls.unary(answer, () -> leases.renew(nodes.serving(), request));
  }
}
