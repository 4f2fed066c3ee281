package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.client.KvException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is seen of the network itself, over real sockets.
@Tag("slow")
class TransportTest {
  private static final byte[] KEY = "key".getBytes(UTF_8);
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  // Where nothing can come, this long is waited for it.
  private static final Duration IN_VAIN = Duration.ofSeconds(1);

  // Where something must come, it comes much sooner.
  private static final Duration AMPLE = Duration.ofSeconds(30);

  private static KvClient client(int port, Duration deadline) {
    return KvClient.connect(
        KvClientOptions.to("127.0.0.1:" + port)
            .withDeadline(deadline)
            .withAttemptTimeout(deadline));
  }

  private static @Nullable KvException put(int port, byte[] value, Duration deadline) {
    try (var client = client(port, deadline)) {
      return put(client, value);
    }
  }

  private static @Nullable KvException put(KvClient client, byte[] value) {
    return catchThrowableOfType(
        KvException.class, () -> client.put("", KEY, value, Condition.NONE));
  }

  @Test
  void whereNobodyListensTheClusterIsUnavailable() throws IOException {
    int port;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    var failure = put(port, KEY, AMPLE);
    assertThat(failure).isNotNull();
    assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE);
    assertThat(failure.reason()).isEqualTo("UNREACHABLE");
    assertThat(failure)
        .hasMessage("no node can be reached at 127.0.0.1:" + port + " (Connection refused)");
  }

  /// With an hour of time, so that only the deadline could end a client that waits for it.
  @ParameterizedTest
  @CsvSource({
    "no-such-host.invalid:7400, the host name is not known",
    "127.0.0.1:1, Connection refused"
  })
  @Timeout(60)
  void aClientThatHasNeverReachedAnybodySaysAtOnceThatNobodyIsThere(String address, String why) {
    var logged = new CopyOnWriteArrayList<String>();
    var listener = listener(logged);
    GRPC.addHandler(listener);
    try (var client =
        KvClient.connect(KvClientOptions.to(address).withDeadline(Duration.ofHours(1)))) {
      for (Runnable call :
          List.<Runnable>of(
              () -> client.put("", KEY, KEY, Condition.NONE),
              () -> client.admin().drainNode("node-0", 1),
              () -> client.scan("", ScanRange.all(), ReadLevel.STALE).next())) {
        var failure = catchThrowableOfType(KvException.class, call::run);
        assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE);
        assertThat(failure).hasMessage("no node can be reached at " + address + " (" + why + ")");
      }
    } finally {
      GRPC.removeHandler(listener);
    }
    assertThat(logged).isEmpty();
  }

  private static Handler listener(List<String> logged) {
    return new Handler() {
      @Override
      public void publish(LogRecord record) {
        logged.add(record.getMessage());
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    };
  }

  @Test
  void aClientWaitsForAClusterThatItHasReachedBefore() throws Exception {
    var tries = new AtomicInteger();
    var node = new LoneNode();
    int port = node.server.getPort();
    try (var client =
            new KvClient(
                KvClientOptions.to("127.0.0.1:" + port).withDeadline(AMPLE),
                address -> {
                  tries.incrementAndGet();
                  return ManagedChannelBuilder.forTarget(address).usePlaintext();
                });
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(put(client, KEY)).isNull();
      node.close();
      node.server.awaitTermination();
      var put = threads.submit(() -> put(client, KEY));
      await().atMost(AMPLE).until(() -> tries.get() > 5);
      try (var _ = new LoneNode(port)) {
        assertThat(put.get()).isNull();
      }
    }
  }

  @Test
  void whereNobodyAnswersTheClusterIsUnavailable() throws IOException {
    try (var socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var failure = put(socket.getLocalPort(), KEY, IN_VAIN);
      assertThat(failure).isNotNull();
      assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE);
      assertThat(failure).hasMessageContaining("(no connection in time)");
    }
  }

  @Test
  void anEndpointServesWhileTheMembersAddressesAreSilent() throws IOException {
    try (var cluster = new FakeCluster();
        var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var client =
            new KvClient(
                KvClientOptions.to("balancer:1").withDeadline(AMPLE),
                address ->
                    address.equals("balancer:1")
                        ? FakeCluster.connecting(cluster.node("b").address())
                        : ManagedChannelBuilder.forAddress("127.0.0.1", silent.getLocalPort())
                            .usePlaintext())) {
      for (int i = 0; i < 5; i++) {
        assertThat(put(client, KEY)).isNull();
        assertThat(client.count("", ScanRange.all())).isOne();
      }
    }
  }

  @Test
  void aWebServerIsNoNode() throws IOException {
    var web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.start();
    try {
      assertStranger(web.getAddress().getPort());
    } finally {
      web.stop(0);
    }
  }

  @Test
  void anotherGrpcServerIsNoNode() throws IOException {
    var other = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create()).build().start();
    try {
      assertStranger(other.getPort());
    } finally {
      other.shutdownNow();
    }
  }

  private static void assertStranger(int port) {
    var failure = put(port, KEY, AMPLE);
    assertThat(failure).isNotNull();
    assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE);
    assertThat(failure.reason()).isEqualTo("NOT_RINGHOLD");
    assertThat(failure)
        .hasMessageStartingWith(
            "127.0.0.1:" + port + " answers, but is not a Ringhold node's gRPC port");
  }

  @Test
  void aNodeThatDiesWithTheRequestLeavesItsFateUnknown() throws IOException {
    try (var node = new LoneNode()) {
      var client = client(node.server.getPort(), AMPLE);
      // Closing the client spares the test the wait for the deadline.
      node.lastWish = client::close;
      var failure = put(client, KEY);
      assertThat(failure).isNotNull();
      assertThat(failure.kind()).isEqualTo(Kind.INDETERMINATE);
    }
  }

  @Test
  void aNodeBehindAPortForwardIsReachedByConnectTo() throws IOException {
    try (var node = new LoneNode();
        var client =
            KvClient.connect(
                KvClientOptions.to("node-0.invalid:7400")
                    .withDeadline(AMPLE)
                    .withConnectTo(
                        Map.of("node-0.invalid:7400", "127.0.0.1:" + node.server.getPort())))) {
      assertThat(put(client, KEY)).isNull();
    }
  }

  @Test
  void aRequestTooLargeForTheServersTransportIsRefused() throws IOException {
    try (var node = new LoneNode()) {
      var failure = put(node.server.getPort(), new byte[5 * 1024 * 1024], AMPLE);
      assertThat(failure).isNotNull();
      assertThat(failure.kind()).isEqualTo(Kind.REFUSED);
    }
  }

  @Test
  void aRequestOfUsualSizeIsAnswered() throws IOException {
    try (var node = new LoneNode()) {
      assertThat(put(node.server.getPort(), new byte[1024 * 1024], AMPLE)).isNull();
    }
  }

  /// A cluster of one node, on a real port.
  private static final class LoneNode extends KvGrpc.KvImplBase implements AutoCloseable {
    final Server server;
    volatile @Nullable Runnable lastWish;

    LoneNode() throws IOException {
      this(0);
    }

    LoneNode(int port) throws IOException {
      server =
          Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
              .addService(this)
              .build()
              .start();
    }

    @Override
    public void clusterMap(ClusterMapRequest request, StreamObserver<ClusterMapResponse> observer) {
      var map = ClusterMapResponse.newBuilder().setCluster("lone").setEpoch(1);
      map.addNodesBuilder().setName("lone").setAddress("127.0.0.1:" + server.getPort());
      map.addShardsBuilder().addReplicas("lone").setLeader("lone").setTerm(1);
      observer.onNext(map.build());
      observer.onCompleted();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      var wish = lastWish;
      if (wish != null) {
        server.shutdownNow();
        wish.run();
        return;
      }
      observer.onNext(PutResponse.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void close() {
      server.shutdownNow();
    }
  }
}
