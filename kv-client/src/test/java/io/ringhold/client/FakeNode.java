package io.ringhold.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RangeStep;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.TurnRequest;
import io.ringhold.api.v1.TurnResponse;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One node of the [FakeCluster].
final class FakeNode extends KvGrpc.KvImplBase {
  /// What happens to a request instead of an answer.
  interface Fault {
    void strike(Runnable change, StreamObserver<?> observer);
  }

  private static final Context.Key<Boolean> DIRECT = Context.key("direct");
  private static final Context.Key<String> TRACEPARENT = Context.key("traceparent");
  private static final Metadata.Key<String> NO_FORWARD =
      Metadata.Key.of("ringhold-no-forward", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> CLUSTER_ID =
      Metadata.Key.of("ringhold-cluster-id", Metadata.ASCII_STRING_MARSHALLER);
  private static final int PAGE = 3;

  final String name;

  /// The epochs that requests came with; empty for none.
  final List<String> toldEpochs = new CopyOnWriteArrayList<>();

  /// Connections that are open now.
  final AtomicInteger connections = new AtomicInteger();

  /// False for a node of an older build.
  volatile boolean knowsPipelines = true;

  /// False for a node whose map only guesses who leads.
  volatile boolean knowsLeaders = true;

  /// Whom it guesses then. An older node names nobody.
  volatile String guess = "";

  /// If it is set, each get finds a queue at its key, and each call of `Turn` meets this fault.
  volatile @Nullable Fault queue;

  private final FakeCluster cluster;
  private final String address = UUID.randomUUID() + ":1";
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final Server server;
  private volatile @Nullable Fault always;

  volatile Duration scanTakes = Duration.ZERO;

  FakeNode(FakeCluster cluster, String name) throws IOException {
    this.cluster = cluster;
    this.name = name;
    this.server =
        InProcessServerBuilder.forName(address)
            .executor(Executors.newVirtualThreadPerTaskExecutor())
            .addService(this)
            .addService(new FakeAdmin(cluster, name))
            .intercept(new RecordedHeaders())
            .intercept(new EpochHeader())
            .intercept(new ClusterHeader())
            .addTransportFilter(new ConnectionCount())
            .build()
            .start();
  }

  private static final class RecordedHeaders implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      boolean direct = "1".equals(headers.get(NO_FORWARD));
      String traceparent =
          headers.get(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER));
      return Contexts.interceptCall(
          Context.current().withValues(DIRECT, direct, TRACEPARENT, traceparent),
          call,
          headers,
          next);
    }
  }

  private final class ClusterHeader implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String named = headers.get(CLUSTER_ID);
      if (!cluster.checksId || named == null || named.equals(cluster.id)) {
        return next.startCall(call, headers);
      }
      var refusal = Errors.wrongCluster(cluster.id, cluster.isRecovery ? named : null);
      call.close(refusal.getStatus(), refusal.getTrailers());
      return new ServerCall.Listener<>() {};
    }
  }

  // Hears the client's epoch and tells the cluster's.
  private final class EpochHeader implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String told = headers.get(EpochInterceptor.HEADER);
      toldEpochs.add(told == null ? "" : told);
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
              trailers.put(EpochInterceptor.HEADER, Long.toString(cluster.epoch()));
              super.close(status, trailers);
            }
          },
          headers);
    }
  }

  private final class ConnectionCount extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes attributes) {
      connections.incrementAndGet();
      return attributes;
    }

    @Override
    public void transportTerminated(Attributes attributes) {
      connections.decrementAndGet();
    }
  }

  String address() {
    return address;
  }

  void stop() {
    server.shutdownNow();
  }

  /// The next request other than for the map meets this fault.
  FakeNode next(Fault fault) {
    faults.add(fault);
    return this;
  }

  /// Every request other than for the map meets this fault.
  void always(Fault fault) {
    always = fault;
  }

  /// An error, and nothing done.
  static Fault error(StatusRuntimeException error) {
    return (_, observer) -> observer.onError(error);
  }

  /// Done, but an error.
  static Fault doneButError(StatusRuntimeException error) {
    return (change, observer) -> {
      change.run();
      observer.onError(error);
    };
  }

  /// Done, but never answered.
  static Fault doneButSilent() {
    return (change, _) -> change.run();
  }

  private <R> void answer(
      Message request, byte @Nullable [] key, StreamObserver<R> observer, Supplier<R> answer) {
    cluster.seen.add(new FakeCluster.Seen(name, DIRECT.get(), request, TRACEPARENT.get()));
    var fault = faults.poll();
    fault = fault == null ? always : fault;
    if (fault != null) {
      fault.strike(
          () -> {
            var _ = answer.get();
          },
          observer);
      return;
    }
    if (key != null && DIRECT.get() && !cluster.leader(key).equals(name)) {
      observer.onError(Errors.notLeader(cluster.leader(key)));
      return;
    }
    observer.onNext(answer.get());
    observer.onCompleted();
  }

  @Override
  public void acquireLease(AcquireLeaseRequest request, StreamObserver<PutResponse> observer) {
    answer(
        request,
        request.getKey().toByteArray(),
        observer,
        () -> PutResponse.newBuilder().setVersion(1).build());
  }

  @Override
  public void renewLease(RenewLeaseRequest request, StreamObserver<PutResponse> observer) {
    answer(request, null, observer, PutResponse::getDefaultInstance);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    byte[] key = request.getKey().toByteArray();
    answer(
        request,
        key,
        observer,
        () ->
            cluster.once(
                request.getIdentity(),
                () ->
                    PutResponse.newBuilder()
                        .setVersion(cluster.put(key, request.getValue()))
                        .setReceipt(cluster.receipt(FakeCluster.shardOf(key)))
                        .build()));
  }

  /// Knows only the edit that replaces the value.
  @Override
  public void edit(EditRequest request, StreamObserver<EditResponse> observer) {
    byte[] key = request.getKey().toByteArray();
    Supplier<EditResponse> replace =
        () -> {
          var old = cluster.get(key);
          var condition = request.getCondition();
          if ((condition.hasIfAbsent() || condition.hasIfVersion())
              && condition.getIfVersion() != (old == null ? 0 : old.getVersion())) {
            throw Errors.conditionFailed(0);
          }
          return EditResponse.newBuilder().setVersion(cluster.put(key, request.getValue())).build();
        };
    try {
      answer(request, key, observer, () -> cluster.once(request.getIdentity(), replace));
    } catch (StatusRuntimeException e) {
      observer.onError(e);
    }
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    Object identity = request.hasIdentity() ? request.getIdentity() : new Object();
    try {
      answer(request, null, observer, () -> cluster.once(identity, () -> commit(request)));
    } catch (StatusRuntimeException e) {
      observer.onError(e);
    }
  }

  private TxnResponse commit(TxnRequest request) {
    for (int i = 0; i < request.getChecksCount(); i++) {
      var check = request.getChecks(i);
      var found = cluster.get(check.getKey().toByteArray());
      long version = found == null ? 0 : found.getVersion();
      if (check.hasIfHeld() && check.getIfHeld() != version) {
        throw Errors.refused(Status.Code.FAILED_PRECONDITION, "FENCED");
      }
      if ((check.hasIfAbsent() || check.hasIfVersion()) && check.getIfVersion() != version) {
        throw Errors.conditionFailed(i);
      }
    }
    var answer = TxnResponse.newBuilder().setTransaction("t").addReceipts(cluster.receipt(0));
    for (var read : request.getReadsList()) {
      var found = cluster.get(read.getKey().toByteArray());
      var one = GetResponse.newBuilder();
      answer.addReads(found == null ? one : one.setEntry(found));
    }
    for (var write : request.getWritesList()) {
      byte[] key = write.getKey().toByteArray();
      answer.addExisted(write.hasDelete() && cluster.get(key) != null);
      answer.addVersions(write.hasPut() ? cluster.put(key, write.getPut()) : cluster.delete(key));
    }
    return answer.build();
  }

  /// Counts one page of a scan.
  @Override
  public void count(CountRequest request, StreamObserver<RangeStep> observer) {
    if (refusesEnded(request.getSnapshot(), observer)) {
      return;
    }
    var scan =
        ScanRequest.newBuilder()
            .setStart(request.getStart())
            .setEnd(request.getEnd())
            .setLimit(PAGE);
    if (!request.getNoSnapshot()) {
      scan.setSnapshot(request.getSnapshot());
    }
    ScanPage page = pages(scan.build()).getFirst();
    var step = RangeStep.newBuilder().setKeys(page.getEntriesCount());
    if (page.hasResume()) {
      step.setResume(page.getResume());
    } else {
      cluster.snapshots.remove(page.getSnapshot());
    }
    answer(request, null, observer, step.setSnapshot(page.getSnapshot())::build);
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
    cluster.seen.add(new FakeCluster.Seen(name, DIRECT.get(), request, TRACEPARENT.get()));
    // The lock keeps the watches in the order in which they were answered.
    synchronized (cluster.watches) {
      observer.onNext(WatchResponse.newBuilder().setPosition(cluster.position).build());
      cluster.watches.add(observer);
    }
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
    byte[] key = request.getKey().toByteArray();
    answer(
        request,
        key,
        observer,
        () ->
            cluster.once(
                request.getIdentity(),
                () ->
                    DeleteResponse.newBuilder()
                        .setExisted(cluster.get(key) != null)
                        .setVersion(cluster.delete(key))
                        .setReceipt(cluster.receipt(FakeCluster.shardOf(key)))
                        .build()));
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> observer) {
    byte[] key = request.getKey().toByteArray();
    answer(
        request,
        key,
        observer,
        () -> {
          var entry = cluster.get(key);
          var answer =
              GetResponse.newBuilder().setReceipt(cluster.receipt(FakeCluster.shardOf(key)));
          answer.setTicket(queue == null ? 0 : 1);
          return (entry == null ? answer : answer.setEntry(entry)).build();
        });
  }

  @Override
  public void turn(TurnRequest request, StreamObserver<TurnResponse> observer) {
    cluster.seen.add(new FakeCluster.Seen(name, DIRECT.get(), request, TRACEPARENT.get()));
    if (queue instanceof Fault fault) {
      fault.strike(() -> {}, observer);
    } else {
      super.turn(request, observer);
    }
  }

  @Override
  public void pipeline(PipelineRequest request, StreamObserver<PipelineResponse> observer) {
    cluster.sharedCalls.incrementAndGet();
    if (!knowsPipelines) {
      observer.onError(Status.UNIMPLEMENTED.asRuntimeException());
      return;
    }
    for (int i = 0; i < request.getRequestsCount(); i++) {
      var one = request.getRequests(i);
      var answer = PipelineResponse.One.newBuilder().setRequest(i);
      switch (one.getRequestCase()) {
        case PUT -> put(one.getPut(), part(observer, answer, answer::setPut));
        case GET -> get(one.getGet(), part(observer, answer, answer::setGet));
        case DELETE -> delete(one.getDelete(), part(observer, answer, answer::setDelete));
        case EDIT -> edit(one.getEdit(), part(observer, answer, answer::setEdit));
        case TXN -> txn(one.getTxn(), part(observer, answer, answer::setTxn));
        case GET_SIBLINGS, UPDATE, REQUEST_NOT_SET -> throw new IllegalArgumentException();
      }
    }
    observer.onCompleted();
  }

  private static <R> StreamObserver<R> part(
      StreamObserver<PipelineResponse> observer,
      PipelineResponse.One.Builder answer,
      Consumer<R> setter) {
    return new StreamObserver<>() {
      @Override
      public void onNext(R response) {
        setter.accept(response);
      }

      @Override
      public void onError(Throwable error) {
        answer.setError(Objects.requireNonNull(StatusProto.fromThrowable(error)).toByteString());
        onCompleted();
      }

      @Override
      public void onCompleted() {
        observer.onNext(PipelineResponse.newBuilder().addResponses(answer).build());
      }
    };
  }

  @Override
  public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
    byte[] key =
        request.getOperationsList().stream()
            .findFirst()
            .map(FakeNode::keyOf)
            .orElse(ByteString.EMPTY)
            .toByteArray();
    answer(
        request,
        key,
        observer,
        () -> cluster.once(request.getIdentity(), () -> apply(request, FakeCluster.shardOf(key))));
  }

  private BatchResponse apply(BatchRequest request, int shard) {
    var answer = BatchResponse.newBuilder();
    for (var operation : request.getOperationsList()) {
      byte[] key = keyOf(operation).toByteArray();
      answer.addVersions(
          operation.hasPut()
              ? cluster.put(key, operation.getPut().getValue())
              : cluster.delete(key));
    }
    return answer.addReceipts(cluster.receipt(shard)).build();
  }

  private static ByteString keyOf(BatchOperation operation) {
    return switch (operation.getOperationCase()) {
      case PUT -> operation.getPut().getKey();
      case EDIT -> operation.getEdit().getKey();
      case DELETE, OPERATION_NOT_SET -> operation.getDelete().getKey();
    };
  }

  @Override
  public void clusterMap(ClusterMapRequest request, StreamObserver<ClusterMapResponse> observer) {
    var map = cluster.map().toBuilder();
    if (!knowsLeaders) {
      map.getShardsBuilderList()
          .forEach(shard -> shard.clearLeader().clearTerm().setGuessedLeader(guess));
    }
    observer.onNext(map.build());
    observer.onCompleted();
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanPage> observer) {
    cluster.seen.add(new FakeCluster.Seen(name, DIRECT.get(), request, TRACEPARENT.get()));
    if (refusesEnded(request.getSnapshot(), observer)) {
      return;
    }
    var pages = pages(request);
    var fault = faults.poll();
    if (fault != null) {
      // One page still comes through.
      observer.onNext(pages.getFirst());
      fault.strike(() -> {}, observer);
      return;
    }
    if (!pages.getLast().hasResume()) {
      cluster.snapshots.remove(pages.getLast().getSnapshot());
    }
    // With a handler, answering a client that has gone throws nothing into a later test.
    ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(() -> {});
    CompletableFuture.delayedExecutor(scanTakes.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          pages.forEach(observer::onNext);
          observer.onCompleted();
        });
  }

  private boolean refusesEnded(String snapshot, StreamObserver<?> observer) {
    boolean hasEnded = !snapshot.isEmpty() && !cluster.snapshots.containsKey(snapshot);
    if (hasEnded) {
      observer.onError(Errors.refused(Status.Code.OUT_OF_RANGE, "SNAPSHOT_ENDED"));
    }
    return hasEnded;
  }

  private List<ScanPage> pages(ScanRequest request) {
    boolean isNew = request.hasSnapshot() && request.getSnapshot().isEmpty();
    String snapshot = isNew ? cluster.snapshot() : request.getSnapshot();
    List<Entry> found;
    synchronized (cluster) {
      NavigableMap<byte[], Entry> all = cluster.snapshots.getOrDefault(snapshot, cluster.entries);
      var range = all.tailMap(request.getStart().toByteArray(), true);
      if (!request.getEnd().isEmpty()) {
        range = range.headMap(request.getEnd().toByteArray(), false);
      }
      range = request.getReverse() ? range.descendingMap() : range;
      found = List.copyOf(range.values());
    }
    int inRange = found.size();
    if (request.getLimit() > 0 && found.size() > request.getLimit()) {
      found = found.subList(0, (int) request.getLimit());
    }
    var pages = new ArrayList<ScanPage>();
    for (int at = 0; at < found.size() || at == 0; at += PAGE) {
      int end = Math.min(at + PAGE, found.size());
      var page =
          ScanPage.newBuilder()
              .setSnapshot(snapshot)
              .addAllEntries(found.subList(at, end))
              .addReceipts(cluster.receipt(0));
      if (end < inRange) {
        var last = found.get(end - 1).getKey();
        page.setResume(request.getReverse() ? last : last.concat(ByteString.copyFrom(new byte[1])));
      }
      pages.add(page.build());
    }
    return pages;
  }
}
