package io.ringhold.server.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadCheckpointRequest;
import io.ringhold.api.peer.v1.ReadCheckpointResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RemoteCheckpointsTest {
  @Test
  @Timeout(60)
  void aFetchEndsOnlyWhenItsNodeNeitherAnswersNorSends() throws Exception {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var source = new FadingSource();
    Server server = NettyServerBuilder.forAddress(loopback).addService(source).build().start();
    try (var peers =
        new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty())) {
      // The first connection of a JVM can take longer than a question may.
      await().forever().until(() -> !peers.isSilent("a"));
      source.questions.set(0);

      assertThatIOException()
          .isThrownBy(() -> new RemoteCheckpoints(peers, "b").read("a", "id", "file", _ -> {}))
          .withMessage("node a has stopped answering");

      assertThat(source.questions).hasValueGreaterThanOrEqualTo(4);
    } finally {
      server.shutdownNow().awaitTermination();
    }
  }

  /// Answers up to question 1, sends a piece instead of answer 2, and is then silent.
  private static final class FadingSource extends PeerGrpc.PeerImplBase {
    final AtomicInteger questions = new AtomicInteger(Integer.MIN_VALUE);
    private final CompletableFuture<StreamObserver<ReadCheckpointResponse>> pieces =
        new CompletableFuture<>();

    @Override
    public void readCheckpoint(
        ReadCheckpointRequest request, StreamObserver<ReadCheckpointResponse> answer) {
      pieces.complete(answer);
    }

    @Override
    public void confirmTerms(
        ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
      int question = questions.incrementAndGet();
      if (question <= 1) {
        answer.onNext(ConfirmTermsResponse.getDefaultInstance());
        answer.onCompleted();
      } else if (question == 2) {
        pieces.join().onNext(ReadCheckpointResponse.getDefaultInstance());
      }
    }
  }
}
