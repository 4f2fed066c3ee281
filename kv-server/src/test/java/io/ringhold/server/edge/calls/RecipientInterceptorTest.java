package io.ringhold.server.edge.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.edge.peer.RaftPortCalls;
import io.ringhold.server.membership.ClusterBootstrap;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.AddressBook;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.wire.ErrorReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Through a real connection, to the node `a` with the disk `disk-a` of the cluster `id`.
class RecipientInterceptorTest {
  @TempDir static Path root;
  private static NodeWithoutShards fixture;

  private final NodeHolder holder = new NodeHolder();
  private final AtomicInteger reached = new AtomicInteger();
  private final AtomicReference<Metadata> answerHeaders = new AtomicReference<>();
  private final AtomicReference<Metadata> answerTrailers = new AtomicReference<>();
  private Server server;
  private ManagedChannel channel;

  @BeforeAll
  static void aNode() throws IOException {
    fixture = new NodeWithoutShards(root);
  }

  @AfterAll
  static void close() throws IOException {
    fixture.close();
  }

  @BeforeEach
  void aServer() throws Exception {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Voter())
            .intercept(new RecipientInterceptor(holder))
            .build()
            .start();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    ServingNode node = fixture.serving();
    holder.serve(
        new ClusterBootstrap.Introduction(
            "shop", "a", node.self().storeId(), "", true, Optional.empty(), ""),
        node);
  }

  @AfterEach
  void shut() throws InterruptedException {
    channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    server.shutdownNow().awaitTermination();
  }

  @Test
  void whoIsMeantAnswers() {
    confirm("id", "disk-a");
    assertThat(reached).hasValue(1);
  }

  @Test
  void anotherDiskAtTheAddressDoesNotAnswer() {
    assertRefused("id", "disk-b");
  }

  @Test
  void anotherClusterAtTheAddressDoesNotAnswerThoughTheDiskHasThatName() {
    assertRefused("id-of-another", "disk-a");
  }

  @Test
  void aDiskWithoutItsClusterIsNobody() {
    assertRefused(null, "disk-a");
  }

  @Test
  void aCallToWhoeverIsThereIsAnswered() {
    confirm(null, null);
    confirm("", null);
    assertThat(reached).hasValue(2);
    assertThat(List.of(answerHeaders, answerTrailers))
        .map(sent -> requireNonNull(sent.get()).get(PeerClients.CLUSTER_ID))
        .containsExactly("id", "id");
  }

  @Test
  void aClientIsAnsweredOnlyByTheClusterThatItNames() {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> confirm("id-of-another", null))
        .satisfies(e -> {
          assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
          var info = ErrorReader.info(e).orElseThrow();
          assertThat(info.getReason()).isEqualTo("WRONG_CLUSTER");
          assertThat(info.getMetadataMap()).containsEntry("cluster_id", "id");
        });
    assertThat(reached).hasValue(0);

    confirm("id", null);
    assertThat(reached).hasValue(1);
  }

  @Test
  void aNodeThatDoesNotServeAnswersForNoCluster() {
    holder.stopServing();

    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> confirm("id", null))
        .returns(Status.Code.UNAVAILABLE, e -> e.getStatus().getCode());
    assertThat(reached).hasValue(0);
  }

  /// Its replicas confirm terms while it starts.
  @Test
  void aNodeThatDoesNotServeAnswersOnlyForItsOwnDisk() {
    holder.stopServing();

    confirm("id", "disk-a");
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> confirm("id", "disk-b"));

    assertThat(reached).hasValue(1);
  }

  @Test
  void theNodesOwnClientsSayWhomTheyMean() throws Exception {
    // A node asks again when a cold connection misses the second that a question may take.
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsMatching(
            e -> Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED)
        .untilAsserted(() -> assertThat(terms("id", "disk-a")).containsExactly(7));
    int reachedByTheRightCall = reached.get();
    assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> terms("id", "disk-b"));
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(() -> terms("id-of-another", "disk-a"));
    assertThat(reached).hasValue(reachedByTheRightCall);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ringhold.peer.v1.Peer/ConfirmTerms", "ringhold.peer.v1.Terms/Confirm"})
  void atTheRaftPortTooOnlyWhoIsMeantAnswers(String method) {
    assertThat(new RaftPortCalls(holder).questions()).contains(method);
    assertThat(askAtTheRaftPort(method, "id", "disk-a")).isCompleted();
    assertThat(askAtTheRaftPort(method, "id", "disk-b")).isCompletedExceptionally();
    assertThat(askAtTheRaftPort(method, "id-of-another", "disk-a")).isCompletedExceptionally();
    assertThat(askAtTheRaftPort(method, "", "")).isCompletedExceptionally();
  }

  private CompletableFuture<byte[]> askAtTheRaftPort(
      String method, String clusterId, String storeId) {
    return new RaftPortCalls(holder)
        .answer(
            method,
            name -> name.equals(PeerClients.STORE_ID.name()) ? storeId : clusterId,
            new byte[0]);
  }

  private long[] terms(String clusterId, String storeId) throws Exception {
    AddressBook.Entry entry =
        new AddressBook.Entry(
            "127.0.0.1:" + server.getPort(), "127.0.0.1:" + server.getPort(), clusterId, storeId);
    AddressBook book =
        new AddressBook() {
          @Override
          public Optional<Entry> node(String name) {
            return Optional.of(entry);
          }

          @Override
          public Optional<Entry> store(String ignored) {
            return Optional.of(entry);
          }
        };
    try (PeerClients clients = new PeerClients(book, Optional.empty())) {
      return clients.terms("a@" + storeId, new int[] {0}).get(10, TimeUnit.SECONDS);
    }
  }

  private void assertRefused(@Nullable String clusterId, @Nullable String storeId) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> confirm(clusterId, storeId))
        .satisfies(e -> {
          assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
          assertThat(ErrorReader.info(e).orElseThrow().getReason()).isEqualTo("NOT_READY");
          assertThat(e)
              .hasMessageContaining("for disk " + storeId)
              .hasMessageContaining("node a of cluster shop with disk disk-a");
        });
    assertThat(reached).hasValue(0);
  }

  private void confirm(@Nullable String clusterId, @Nullable String storeId) {
    Metadata headers = new Metadata();
    if (clusterId != null) {
      headers.put(PeerClients.CLUSTER_ID, clusterId);
    }
    if (storeId != null) {
      headers.put(PeerClients.STORE_ID, storeId);
    }
    var _ =
        PeerGrpc.newBlockingStub(channel)
            .withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(headers),
                MetadataUtils.newCaptureMetadataInterceptor(answerHeaders, answerTrailers))
            .withDeadlineAfter(10, TimeUnit.SECONDS)
            .confirmTerms(ConfirmTermsRequest.getDefaultInstance());
  }

  private final class Voter extends PeerGrpc.PeerImplBase {
    @Override
    public void confirmTerms(
        ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
      reached.incrementAndGet();
      answer.onNext(ConfirmTermsResponse.newBuilder().addTerms(7).build());
      answer.onCompleted();
    }
  }
}
