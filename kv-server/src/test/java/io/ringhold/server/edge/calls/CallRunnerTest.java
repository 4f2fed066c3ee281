package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.server.edge.load.AdaptiveConcurrencyLimiter;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.edge.load.WithCallMemory;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.GrpcErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How calls end, whatever becomes of them.
class CallRunnerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Server server;
  private ManagedChannel channel;
  private Callable<PutResponse> work = PutResponse::getDefaultInstance;

  @BeforeEach
  void start() throws Exception {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new KvGrpc.KvImplBase() {
                  @Override
                  public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                    CallRunner.unary(answer, work);
                  }
                });
    WithCallMemory.in(builder);
    server = builder.build().start();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    server.shutdownNow().awaitTermination();
  }

  private PutResponse put() {
    return KvGrpc.newBlockingStub(channel)
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .put(PutRequest.getDefaultInstance());
  }

  @Test
  void aCallThatFailsUnforeseenMayBeAppliedAndIsAnswered() {
    for (Throwable failure :
        List.of(new IllegalStateException("a bug"), new OutOfMemoryError("direct buffers"))) {
      work =
          () -> {
            if (failure instanceof Error error) {
              throw error;
            }
            throw (Exception) failure;
          };
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(this::put)
          .satisfies(e ->
              assertThat(ErrorReader.info(e))
                  .hasValueSatisfying(
                      info -> assertThat(info.getReason()).isEqualTo("INDETERMINATE")));
    }
  }

  @Test
  void beyondTheLimitAndAfterItsClientGaveUpNothingIsDone() throws Exception {
    var inflow = new AdaptiveConcurrencyLimiter();
    var memory = WithCallMemory.oneCall().memory();
    try (var call =
        memory
            .filterContext(Context.ROOT)
            .withValue(AdaptiveConcurrencyLimiter.OF_CALL, inflow)
            .withCancellation()) {
      assertThat(endOf(call)).isEqualTo("done");
      call.cancel(null);
      assertThat(endOf(call)).isEqualTo("NOT_APPLIED");
      await().atMost(TIMEOUT).until(() -> fill(inflow) == AdaptiveConcurrencyLimiter.LIMIT_MIN);
      assertThat(endOf(call)).isEqualTo("OVERLOADED");
    }
  }

  @Test
  void onlyACallThatItsClientGaveUpLowersTheLimitOfASlowNodeFurther() {
    assertThat(limitAfterOneCall(false)).isEqualTo(AdaptiveConcurrencyLimiter.LIMIT_MIN);
    assertThat(limitAfterOneCall(true)).isLessThan(AdaptiveConcurrencyLimiter.LIMIT_MIN);
  }

  private static int limitAfterOneCall(boolean isAbandoned) {
    var inflow = new AdaptiveConcurrencyLimiter();
    var answer = new CompletableFuture<String>();
    Context context = WithCallMemory.oneCall().memory().filterContext(Context.ROOT);
    inflow.measured(TIMEOUT);
    try (var call =
        context.withValue(AdaptiveConcurrencyLimiter.OF_CALL, inflow).withCancellation()) {
      call.run(() -> CallRunner.later(new IgnoredAnswers(), () -> answer));
      if (isAbandoned) {
        call.cancel(null);
      }
      answer.complete("late");
    }
    inflow.measured(TIMEOUT);
    return inflow.limit();
  }

  private static final class IgnoredAnswers implements StreamObserver<String> {
    @Override
    public void onNext(String answer) {}

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {}
  }

  @Test
  void aCallThatIsAnsweredLaterKeepsItsMemoryUntilThen() throws Exception {
    var one = WithCallMemory.oneCall();
    CallMemory memory = one.memory();
    Context call = memory.filterContext(Context.ROOT);
    var answer = new CompletableFuture<String>();
    var told = new CompletableFuture<Throwable>();
    call.run(() -> CallRunner.run(call, told::complete, () -> answer.thenApply(String::length)));
    memory.taken();
    await().atMost(TIMEOUT).until(() -> answer.getNumberOfDependents() > 0);
    assertThat(one.taken().getAsLong()).isPositive();

    Failure failure = Errors.notReady("stopping");
    answer.completeExceptionally(failure);
    assertThat(told.get()).isSameAs(failure);
    await().atMost(TIMEOUT).until(() -> one.taken().getAsLong() == 0);
  }

  private int filled;

  private int fill(AdaptiveConcurrencyLimiter inflow) {
    while (inflow.enter()) {
      filled++;
    }
    return filled;
  }

  private static String endOf(Context call) throws Exception {
    var end = new CompletableFuture<String>();
    call.run(() ->
        CallRunner.run(
            call,
            error -> end.complete(Errors.of(error).facts().reason()),
            () -> {
              end.complete("done");
              return CallRunner.ENDED;
            }));
    return end.get();
  }

  @Test
  void anErrorOfAnotherNodeIsPassedOnAsItCame() {
    StatusRuntimeException theirs = GrpcErrors.of(Errors.limit("the key", 101, 100, "bytes"));
    work =
        () -> {
          throw ErrorReader.failure(theirs);
        };
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(this::put)
        .satisfies(e ->
            assertThat(StatusProto.fromThrowable(e)).isEqualTo(StatusProto.fromThrowable(theirs)));
  }

  @Test
  void allAttemptsOfACallWithoutADeadlineHaveOneTogether() {
    Deadline[] seen = new Deadline[2];
    work =
        () -> {
          seen[0] = CallRunner.deadline();
          seen[1] = CallRunner.deadline();
          return PutResponse.getDefaultInstance();
        };
    var _ = KvGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance());
    assertThat(seen[1]).isEqualTo(seen[0]).isNotNull();
  }
}
