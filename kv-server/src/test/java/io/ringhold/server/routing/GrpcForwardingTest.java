package io.ringhold.server.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.kv.RequestMapper;
import io.ringhold.server.edge.kv.ResponseMapper;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.RequestLimits;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.GrpcErrors;
import io.ringhold.server.wire.RequestReader;
import io.ringhold.server.wire.ShardScanMessages;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Versioned;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Through a real connection, to a node that reads requests and answers as every node does.
class GrpcForwardingTest {
  private static final Keyspace KEYSPACE = new Keyspace("shop", 5, 100, 100, false);
  private static final Bytes KEY = KEYSPACE.storageKey(Bytes.utf8("k"));
  private static final Receipt RECEIPT = new Receipt(3, 2, 9);
  private static final RequestIdentity IDENTITY =
      new RequestIdentity(Bytes.wrap(new byte[16]), 7, 5, 123);

  private final List<Object> heard = new ArrayList<>();
  private @Nullable StatusRuntimeException error;
  private Outcome outcome = new Outcome.Written(RECEIPT, 4, List.of(true));
  private QueryResult answer = new QueryResult.Value(RECEIPT, null);
  private Server server;
  private PeerClients peers;
  private GrpcForwarding forwarding;

  @BeforeEach
  void start() throws Exception {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Leader())
            .addService(new Peer())
            .intercept(new KeyValueCallsEndHere())
            .build()
            .start();
    peers = new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty());
    forwarding = new GrpcForwarding(peers);
  }

  @AfterEach
  void stop() throws Exception {
    peers.close();
    server.shutdownNow().awaitTermination();
  }

  private static final class KeyValueCallsEndHere implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      boolean isMarked = headers.containsKey(PeerClients.NO_FORWARD);
      if (KvGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName()) != isMarked) {
        call.close(Status.INTERNAL.withDescription("it would be passed on again"), headers);
        return new ServerCall.Listener<>() {};
      }
      return next.startCall(call, headers);
    }
  }

  private interface Response<T> {
    T get();
  }

  private <T> void reply(StreamObserver<T> observer, Object request, Response<T> response) {
    heard.add(request);
    try {
      if (error != null) {
        throw error;
      }
      observer.onNext(response.get());
      observer.onCompleted();
    } catch (StatusRuntimeException | Failure e) {
      observer.onError(GrpcErrors.of(e));
    }
  }

  private StrongWrite.Done done() {
    return StrongWrite.Done.of(Errors.written(outcome));
  }

  private final class Leader extends KvGrpc.KvImplBase {
    @Override
    public void acquireLease(AcquireLeaseRequest request, StreamObserver<PutResponse> observer) {
      heard.add(request.getWaitMs());
      reply(
          observer,
          RequestLimits.command(KEYSPACE, RequestMapper.write(request)),
          () -> ResponseMapper.put(done()));
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      reply(
          observer,
          RequestLimits.command(KEYSPACE, RequestMapper.write(request)),
          () -> ResponseMapper.put(done()));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
      reply(
          observer,
          RequestLimits.command(KEYSPACE, RequestMapper.write(request)),
          () -> ResponseMapper.delete(done()));
    }

    @Override
    public void edit(EditRequest request, StreamObserver<EditResponse> observer) {
      reply(
          observer,
          RequestLimits.command(KEYSPACE, RequestMapper.write(request)),
          () -> ResponseMapper.edit(done()));
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
      reply(
          observer,
          RequestLimits.command(KEYSPACE, RequestMapper.write(request)),
          () -> ResponseMapper.batch(done()));
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> observer) {
      assertThat(request.getKeyspace()).isEqualTo("shop");
      heard.add(KEYSPACE.storageKey(RequestReader.bytes(request.getKey())));
      reply(
          observer,
          RequestReader.level(request.getLevel()),
          () ->
              ResponseMapper.get(
                  UserEntry.Found.of(
                      RequestReader.bytes(request.getKey()),
                      Errors.answered(answer, QueryResult.Value.class)),
                  _ -> 0));
    }
  }

  private final class Peer extends PeerGrpc.PeerImplBase {
    @Override
    public void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> observer) {
      heard.add(ShardScanMessages.query(request));
      reply(
          observer,
          RequestReader.level(request.getLevel()),
          () -> ShardScanMessages.response(Errors.answered(answer, QueryResult.Page.class)));
    }
  }

  private Outcome write(Operation... operations) throws Exception {
    return await(
        forwarding.write("b", KEYSPACE, new Command.Write(IDENTITY, List.of(operations)), soon()));
  }

  private QueryResult get(ReadLevel level) throws Exception {
    return await(forwarding.get("b", KEYSPACE, Bytes.utf8("k"), level, soon()));
  }

  private static <T> T await(CompletableFuture<T> call) throws Exception {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw (Exception) e.getCause();
    }
  }

  private static Deadline soon() {
    return Deadline.in(Duration.ofSeconds(60));
  }

  @Test
  void aWriteArrivesAsItWas() throws Exception {
    Operation put = new Operation.Put(KEY, Bytes.utf8("v"), new Condition.IfAbsent(), 1_000);
    Operation delete = new Operation.Delete(KEY, new Condition.IfVersion(8));
    Operation plain = new Operation.Put(KEY, Bytes.EMPTY, new Condition.None());
    assertThat(write(delete)).isEqualTo(outcome);
    outcome = new Outcome.Written(RECEIPT, 4, List.of(false));
    assertThat(write(put)).isEqualTo(outcome);
    outcome = new Outcome.Written(RECEIPT, 4, List.of(false, true, false));
    assertThat(write(put, delete, plain)).isEqualTo(outcome);
    assertThat(heard)
        .containsExactly(
            new Command.Write(IDENTITY, List.of(delete)),
            new Command.Write(IDENTITY, List.of(put)),
            new Command.Write(IDENTITY, List.of(put, delete, plain)));
  }

  @Test
  void anEditArrivesAsItWas() throws Exception {
    outcome = new Outcome.Written(RECEIPT, 4, List.of(false), -7);
    for (ReadModifyWrite rewrite :
        List.of(
            new ReadModifyWrite.Increment(-1, 5),
            new ReadModifyWrite.Ttl(0),
            new ReadModifyWrite.Value(Bytes.EMPTY))) {
      Operation edit = new Operation.Edit(KEY, rewrite, new Condition.IfVersion(8));
      assertThat(write(edit)).isEqualTo(outcome);
      assertThat(heard.getLast()).isEqualTo(new Command.Write(IDENTITY, List.of(edit)));
    }
  }

  @Test
  void aReadArrivesAsItWas() throws Exception {
    List<ReadLevel> levels =
        List.of(
            new ReadLevel.Linearizable(),
            new ReadLevel.Session(RECEIPT),
            new ReadLevel.Bounded(Duration.ofMillis(Long.MAX_VALUE)),
            new ReadLevel.Stale());
    for (ReadLevel level : levels) {
      assertThat(get(level)).isEqualTo(answer);
      assertThat(heard).containsExactly(KEY, level);
      heard.clear();
    }
    answer = new QueryResult.Value(RECEIPT, new Versioned(Bytes.utf8("v"), 4, Versioned.NEVER));
    assertThat(get(levels.getFirst())).isEqualTo(answer);
    answer = new QueryResult.Value(RECEIPT, new Versioned(Bytes.utf8("v"), 4, 99));
    assertThat(get(levels.getFirst())).isEqualTo(answer);
  }

  @Test
  void aPageArrivesAsItWas() throws Exception {
    answer =
        new QueryResult.Page(
            RECEIPT,
            List.of(
                new QueryResult.Row(KEY, Bytes.utf8("v"), 4, Versioned.NEVER, false),
                new QueryResult.Row(KEY, KEY, 5, 99, false).withoutValues()),
            true);
    for (KeyRange range : List.of(KEYSPACE.range(), new KeyRange(KEY, null))) {
      for (Direction direction : Direction.values()) {
        Query.Scan page = new Query.Scan(range, direction, 10, 1_000, Arc.ALL, range.to() == null);
        assertThat(forwarding.scan("b", 3, page, new ReadLevel.Stale(), soon())).isEqualTo(answer);
        assertThat(heard).containsExactly(page, new ReadLevel.Stale());
        heard.clear();
      }
    }
  }

  @Test
  void aRefusalComesBackAsItWas() throws Exception {
    Refusal refusal = new Refusal(Refusal.Reason.NOT_LEADER, "c leads", "c");
    outcome = new Outcome.Refused(refusal);
    answer = new QueryResult.Refused(refusal);
    assertThat(write(new Operation.Delete(KEY, new Condition.None()))).isEqualTo(outcome);
    assertThat(get(new ReadLevel.Linearizable())).isEqualTo(answer);
  }

  @Test
  void aLeaseIsAskedForAsItWasHere() throws Exception {
    var put = new Operation.Put(KEY, Bytes.utf8("me"), new Condition.Acquire(2_000));
    var write =
        new Command.Write(new RequestIdentity(Bytes.wrap(new byte[16]), 7, 5, 123), List.of(put));
    outcome = new Outcome.Written(new Receipt(3, 2, 9), 5, List.of(false));
    assertThat(forwarding.acquire("b", KEYSPACE, write, 300, soon())).isEqualTo(outcome);
    assertThat(heard).containsExactly(300L, write);
  }

  @Test
  void whatNoOutcomeSaysIsThrownAsItCame() {
    error = GrpcErrors.of(Errors.limit("the value", 101, 100, "bytes"));
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> get(new ReadLevel.Linearizable()))
        .satisfies(e -> {
          assertThat(e.facts().kind()).isEqualTo(Failure.Kind.INVALID_ARGUMENT);
          assertThat(e).hasMessageContaining("the limit is 100");
        });
  }

  @Test
  void aNodeThatSaysNothingItselfHasGivenNoAnswer() throws Exception {
    error = Status.UNAVAILABLE.asRuntimeException();
    assertThatExceptionOfType(Forwarding.NoAnswer.class)
        .isThrownBy(() -> get(new ReadLevel.Linearizable()))
        .satisfies(e -> assertThat(e.neverSent()).isFalse())
        .withMessage("UNAVAILABLE");
    try (PeerClients nobody = new PeerClients(new UnreachableNodes(), Optional.empty())) {
      GrpcForwarding lost = new GrpcForwarding(nobody);
      assertThatExceptionOfType(Forwarding.NoAnswer.class)
          .isThrownBy(() ->
              await(lost.get("b", KEYSPACE, Bytes.utf8("k"), new ReadLevel.Linearizable(), soon())))
          .satisfies(e -> assertThat(e.neverSent()).isTrue());
    }
  }
}
