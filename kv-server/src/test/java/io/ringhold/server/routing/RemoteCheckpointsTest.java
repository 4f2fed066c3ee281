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
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class RemoteCheckpointsTest {
  @Test
  void anAnswerOrAPieceEndsASilence() {
    var silence = new DownloadStallDetector();
    BooleanSupplier fails = () -> true;
    BooleanSupplier answers = () -> false;
    BooleanSupplier sendsInstead =
        () -> {
          silence.received();
          return true;
        };

    assertThat(List.of(fails, answers, fails, sendsInstead, fails))
        .map(silence::hasLastedTooLong)
        .containsOnly(false);
    silence.received();
    assertThat(List.of(fails, fails, fails))
        .map(silence::hasLastedTooLong)
        .containsExactly(false, false, true);
  }

  @Test
  @Timeout(60)
  void aFetchEndsWhenItsNodeNeitherAnswersNorSends() throws Exception {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var source = new FadingSource();
    Server server = NettyServerBuilder.forAddress(loopback).addService(source).build().start();
    try (var peers =
        new PeerClients(new OneNode("127.0.0.1:" + server.getPort()), Optional.empty())) {
      // The first connection of a JVM can take longer than a question may.
      await().forever().until(() -> !peers.isSilent("a"));
      source.isSilent = true;

      assertThatIOException()
          .isThrownBy(() -> new RemoteCheckpoints(peers, "b").read("a", "id", "file", _ -> {}))
          .withMessage("node a has stopped answering");

    } finally {
      server.shutdownNow().awaitTermination();
    }
  }

  /// Never sends a piece, and answers probes until the test silences it.
  private static final class FadingSource extends PeerGrpc.PeerImplBase {
    volatile boolean isSilent;

    @Override
    public void readCheckpoint(
        ReadCheckpointRequest request, StreamObserver<ReadCheckpointResponse> answer) {}

    @Override
    public void confirmTerms(
        ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
      if (!isSilent) {
        answer.onNext(ConfirmTermsResponse.getDefaultInstance());
        answer.onCompleted();
      }
    }
  }
}
