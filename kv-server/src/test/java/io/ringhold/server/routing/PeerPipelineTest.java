package io.ringhold.server.routing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.GrpcErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Forwards writes in shared calls over a real connection, to a node for which the test answers.
class PeerPipelineTest {
  private static final Keyspace KEYSPACE = new Keyspace("shop", 5, 100, 100, false);
  private static final Refusal BUSY = Refusal.of(Refusal.Reason.OVERLOADED, "busy");

  private record Call(int requests, StreamObserver<PipelineResponse> answers) {
    void answer(PipelineResponse.One.Builder one) {
      answers.onNext(PipelineResponse.newBuilder().addResponses(one).build());
    }
  }

  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final AtomicInteger singlePuts = new AtomicInteger();
  private final Deadline deadline = Deadline.in(Duration.ofMinutes(2));
  private final List<CompletableFuture<Outcome>> writes = new ArrayList<>();
  private Server server;
  private PeerClients peers;
  private GrpcForwarding forwarding;

  private final class Leader extends KvGrpc.KvImplBase {
    @Override
    public void pipeline(PipelineRequest request, StreamObserver<PipelineResponse> answers) {
      calls.add(new Call(request.getRequestsCount(), answers));
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      singlePuts.incrementAndGet();
      answer.onNext(PutResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  @BeforeEach
  void start() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = NettyServerBuilder.forAddress(address).addService(new Leader()).build().start();
    peers = new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty());
    forwarding = new GrpcForwarding(peers);
  }

  @AfterEach
  void stop() throws Exception {
    peers.close();
    server.shutdownNow().awaitTermination();
  }

  private void put() {
    var put =
        new Operation.Put(KEYSPACE.storageKey(Bytes.utf8("k")), Bytes.EMPTY, new Condition.None());
    writes.add(forwarding.write("b", KEYSPACE, new Command.Write(null, List.of(put)), deadline));
  }

  private void putThree() {
    BatchingScope.of(() -> IntStream.range(0, 3).forEach(_ -> put()));
  }

  private static PipelineResponse.One.Builder written(int request) {
    return PipelineResponse.One.newBuilder()
        .setRequest(request)
        .setPut(PutResponse.getDefaultInstance());
  }

  private static void assertNoAnswer(CompletableFuture<Outcome> write, boolean neverSent) {
    assertThatThrownBy(write::get)
        .cause()
        .isInstanceOfSatisfying(
            Forwarding.NoAnswer.class, e -> assertThat(e.neverSent()).isEqualTo(neverSent));
  }

  @Test
  void eachWriteOfACallEndsByItself() throws Exception {
    putThree();
    Call call = calls.take();
    assertThat(call.requests()).isEqualTo(3);
    var refusal = requireNonNull(StatusProto.fromThrowable(GrpcErrors.of(Errors.refused(BUSY))));
    call.answer(written(2));
    call.answer(PipelineResponse.One.newBuilder().setRequest(1).setError(refusal.toByteString()));
    assertThat(writes.get(2).get()).isInstanceOf(Outcome.Written.class);
    assertThat(writes.get(1).get()).isEqualTo(new Outcome.Refused(BUSY));
    assertThat(writes.get(0)).isNotDone();

    call.answers().onError(Status.UNAVAILABLE.asRuntimeException());
    assertNoAnswer(writes.get(0), false);
    assertThat(singlePuts).hasValue(0);
  }

  @Test
  void aWriteWhoseAnswerIsLeftOutMayBeApplied() throws Exception {
    putThree();
    calls.take().answers().onCompleted();
    writes.forEach(write -> assertNoAnswer(write, false));
  }

  @Test
  void aRefusedCallRefusesAllItsWrites() throws Exception {
    putThree();
    calls.take().answers().onError(GrpcErrors.of(Errors.refused(BUSY)));
    assertThat(writes).allMatch(write -> write.join().equals(new Outcome.Refused(BUSY)));
  }

  @Test
  void withoutAConnectionNothingWasSent() throws Exception {
    server.shutdownNow().awaitTermination();
    putThree();
    writes.forEach(write -> assertNoAnswer(write, true));
  }

  @Test
  void anOlderNodeGetsEachWriteOnceInACallOfItsOwn() throws Exception {
    putThree();
    calls.take().answers().onError(Status.UNIMPLEMENTED.asRuntimeException());
    assertThat(writes).allMatch(write -> write.join() instanceof Outcome.Written);
    assertThat(singlePuts).hasValue(3);
  }

  @Test
  void aClientThatHasGoneTakesOnlyItsOwnWriteWithIt() throws Exception {
    var gone = Context.current().withCancellation();
    gone.run(() ->
        BatchingScope.of(() -> {
          put();
          Context.ROOT.run(this::put);
          Context.ROOT.run(this::put);
          gone.cancel(null);
        }));
    assertThat(writes.get(0).get()).isEqualTo(new Outcome.Refused(Refusal.ABANDONED));
    assertThat(writes.get(1)).isNotDone();
    Call call = calls.take();
    assertThat(call.requests()).isEqualTo(2);
    call.answer(written(0));
    assertThat(writes.get(1).get()).isInstanceOf(Outcome.Written.class);
  }
}
