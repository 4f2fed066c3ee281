package io.ringhold.server.edge.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.time.Timing;
import io.ringhold.server.wire.ErrorReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A server with little memory for calls, and clients that do not read.
@Tag("slow")
class CallLimitsTest {
  private static final long LIMIT = 64 << 20;
  private static final int VALUE_BYTES = 1 << 20;
  private static final int CANCELLED = Boolean.getBoolean("ringhold.soak") ? 2_000 : 200;
  private static final Duration AWHILE = Duration.ofSeconds(60);

  private MemoryBudget budget = new MemoryBudget(LIMIT, AWHILE);

  /// Would tell of each stream that is cut.
  private final Logger streams = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  private final AtomicInteger puts = new AtomicInteger();
  private Server server;
  private ManagedChannel channel;
  private ManagedChannel slow;

  private final class Values extends KvGrpc.KvImplBase {
    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answer) {
      CallRunner.reading(
          answer,
          0,
          () ->
              GetResponse.newBuilder()
                  .setEntry(
                      Entry.newBuilder()
                          .setValue(UnsafeByteOperations.unsafeWrap(new byte[VALUE_BYTES])))
                  .build());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      CallRunner.unary(
          answer,
          () -> {
            puts.incrementAndGet();
            return PutResponse.getDefaultInstance();
          });
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanPage> answer) {
      CallRunner.streaming(
          answer,
          pages -> {
            Entry entry =
                Entry.newBuilder()
                    .setValue(UnsafeByteOperations.unsafeWrap(new byte[VALUE_BYTES]))
                    .build();
            for (int i = 0; i < 100; i++) {
              pages.send(ScanPage.newBuilder().addEntries(entry).build());
            }
          });
    }
  }

  @BeforeEach
  void start() throws Exception {
    streams.setLevel(Level.SEVERE);
    CallLimits limits = new CallLimits(budget, Timing.PRODUCTION);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(ServerInterceptors.intercept(new Values(), limits));
    limits.limit(builder);
    server = builder.build().start();
    channel = connect();
    slow = connect();
  }

  private ManagedChannel connect() {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
        .usePlaintext()
        .flowControlWindow(65_535)
        .build();
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    slow.shutdownNow();
    server.shutdownNow().awaitTermination();
  }

  /// Calls whose answers stay with the server.
  private <Q, A> List<ClientCall<Q, A>> unread(
      int calls, MethodDescriptor<Q, A> method, Q request) {
    List<ClientCall<Q, A>> made = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      ClientCall<Q, A> call = slow.newCall(method, CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(request);
      call.halfClose();
      made.add(call);
    }
    return made;
  }

  private PutResponse put(int bytes) {
    return KvGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build());
  }

  @Test
  void largeAnswersThatNobodyReadsStayWithinTheLimitAndSmallCallsGoOn() {
    staysWithinTheLimit(unread(200, KvGrpc.getGetMethod(), GetRequest.getDefaultInstance()));
  }

  @Test
  void streamsThatNobodyReadsStayWithinTheLimitAndSmallCallsGoOn() {
    staysWithinTheLimit(unread(200, KvGrpc.getScanMethod(), ScanRequest.getDefaultInstance()));
  }

  private void staysWithinTheLimit(List<? extends ClientCall<?, ?>> unread) {
    await().atMost(AWHILE).until(() -> budget.taken() > LIMIT / 4);
    for (int i = 0; i < 1_000; i++) {
      put(100);
      assertThat(budget.taken()).isLessThanOrEqualTo(LIMIT);
    }
    unread.forEach(call -> call.cancel("enough", null));
    await().atMost(AWHILE).until(() -> budget.taken() == 0);
  }

  @Test
  void withoutALimitTheSameClientsTakeMore() throws Exception {
    stop();
    budget = new MemoryBudget(Long.MAX_VALUE, AWHILE);
    start();
    unread(200, KvGrpc.getGetMethod(), GetRequest.getDefaultInstance());
    await().atMost(AWHILE).until(() -> budget.taken() > 2 * LIMIT);
  }

  @Test
  void whoWaitsGetsTheRoomOfAnswersThatNobodyReads() throws Exception {
    stop();
    budget = new MemoryBudget(LIMIT, Duration.ofMillis(500));
    start();
    unread(31, KvGrpc.getGetMethod(), GetRequest.getDefaultInstance());
    await().atMost(AWHILE).until(() -> budget.taken() > LIMIT / 4);
    await()
        .atMost(AWHILE)
        .ignoreExceptionsMatching(e -> reason(e).equals("OVERLOADED"))
        .until(
            () -> KvGrpc.newBlockingStub(channel).get(GetRequest.getDefaultInstance()).hasEntry());
  }

  /// A replica is copied to another node in this way.
  @Test
  void aStreamOutlastsAnswersThatNobodyReads() throws Exception {
    stop();
    budget = new MemoryBudget(LIMIT, Duration.ofSeconds(3));
    start();
    unread(31, KvGrpc.getGetMethod(), GetRequest.getDefaultInstance());
    await().atMost(AWHILE).until(() -> budget.taken() > 31 * VALUE_BYTES);
    budget.take(VALUE_BYTES);
    assertThat(KvGrpc.newBlockingStub(channel).scan(ScanRequest.getDefaultInstance()))
        .toIterable()
        .hasSize(100);
  }

  @Test
  void anAnswerAsLargeAsTheLimitIsGivenWhenThereIsNothingElse() throws Exception {
    stop();
    budget = new MemoryBudget(VALUE_BYTES, AWHILE);
    start();
    assertThat(KvGrpc.newBlockingStub(channel).get(GetRequest.getDefaultInstance()).hasEntry())
        .isTrue();
  }

  @Test
  void aRequestWithoutRoomIsRefusedAndNotCarriedOut() {
    budget.take(LIMIT - MemoryBudget.LITTLE);
    for (int i = 0; i < 100; i++) {
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(() -> put(30_000))
          .satisfies(e -> assertThat(reason(e)).isEqualTo("OVERLOADED"));
    }
    assertThat(puts).hasValue(0);
    budget.give(LIMIT - MemoryBudget.LITTLE);
    await().atMost(AWHILE).until(() -> budget.taken() == 0);
    put(30_000);
  }

  /// The connection may have closed the call before, or while, its request is read.
  @Test
  void callsThatAreCancelledAtOnceLeaveNothingBehind() {
    PutRequest request =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[500_000])).build();
    for (String compression : List.of("identity", "gzip")) {
      for (int i = 0; i < CANCELLED; i++) {
        ClientCall<PutRequest, PutResponse> call =
            slow.newCall(KvGrpc.getPutMethod(), CallOptions.DEFAULT.withCompression(compression));
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.cancel("not needed any more", null);
      }
      put(100);
      await().atMost(AWHILE).until(() -> budget.taken() == 0);
    }
  }

  @Test
  void aRequestThatIsTooLargeNamesTheLimit() {
    for (String compression : List.of("identity", "gzip")) {
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(() ->
              KvGrpc.newBlockingStub(channel)
                  .withCompression(compression)
                  .put(
                      PutRequest.newBuilder()
                          .setValue(ByteString.copyFrom(new byte[20 << 20]))
                          .build()))
          .satisfies(e -> assertThat(reason(e)).isEqualTo("LIMIT_EXCEEDED"));
    }
  }

  private static String reason(Throwable e) {
    return ErrorReader.info(e).map(info -> info.getReason()).orElse("none: " + e);
  }
}
