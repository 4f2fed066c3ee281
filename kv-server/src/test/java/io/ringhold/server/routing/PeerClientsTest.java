package io.ringhold.server.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.TermsGrpc;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.time.Deadline;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeerClientsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final CountDownLatch writing = new CountDownLatch(1);

  @Test
  void readsAreConfirmedWhileAsManyWritesHangAsAConnectionCarries() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxConcurrentCallsPerConnection(1)
            .addService(new StalledShard())
            .addService(new Voter())
            .build()
            .start();
    try (PeerClients clients =
        new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty())) {
      Thread.startVirtualThread(() -> write(clients));
      assertThat(writing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      await()
          .atMost(TIMEOUT)
          .until(() ->
              clients.terms("a@disk", new int[] {0}).handle((_, failure) -> failure == null).get());
    } finally {
      server.shutdownNow().awaitTermination();
    }
  }

  @Test
  void aNodeOfAnOlderBuildIsAskedAtItsGrpcPort() throws Exception {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server raft = NettyServerBuilder.forAddress(loopback).build().start();
    Server grpc =
        NettyServerBuilder.forAddress(loopback).addService(new OlderVoter()).build().start();
    var node = new OneNode("127.0.0.1:" + grpc.getPort(), "127.0.0.1:" + raft.getPort());
    try (PeerClients clients = new PeerClients(node, Optional.empty())) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> {
            assertThat(clients.terms("a@disk", new int[] {0}).get()).containsExactly(7);
            assertThat(clients.candidate("a@disk", 0).get())
                .isEqualTo(new ElectionCandidate("a@disk", 0, -1, true, false));
          });
    } finally {
      raft.shutdownNow().awaitTermination();
      grpc.shutdownNow().awaitTermination();
    }
  }

  @Test
  void aQuestionOutlivesTheRequestOnWhoseThreadItIsAsked() throws Exception {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server server = NettyServerBuilder.forAddress(loopback).addService(new Voter()).build().start();
    Context.CancellableContext request = Context.ROOT.withCancellation();
    request.close();
    try (PeerClients clients =
        new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty())) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(request.call(() -> clients.terms("a@disk", new int[] {0})).get())
                  .containsExactly(7));
    } finally {
      server.shutdownNow().awaitTermination();
    }
  }

  private static void write(PeerClients clients) {
    try {
      var _ =
          clients
              .kv("a", Deadline.in(TIMEOUT.multipliedBy(2)))
              .put(PutRequest.newBuilder().build());
    } catch (StatusRuntimeException _) {
      // The test is over.
    }
  }

  private final class StalledShard extends KvGrpc.KvImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      writing.countDown();
    }
  }

  private static final class Voter extends TermsGrpc.TermsImplBase {
    @Override
    public StreamObserver<ConfirmTermsRequest> confirm(
        StreamObserver<ConfirmTermsResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ConfirmTermsRequest question) {
          answers.onNext(ConfirmTermsResponse.newBuilder().addTerms(7).build());
        }

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }

  private static final class OlderVoter extends PeerGrpc.PeerImplBase {
    @Override
    public void confirmTerms(
        ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
      answer.onNext(ConfirmTermsResponse.newBuilder().addTerms(7).build());
      answer.onCompleted();
    }
  }
}
