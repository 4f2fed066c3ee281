package io.ringhold.operator.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.CancelRecoveryRequest;
import io.ringhold.api.admin.v1.CancelRecoveryResponse;
import io.ringhold.api.admin.v1.RecoverRequest;
import io.ringhold.api.admin.v1.RecoverResponse;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdminClientTest {
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(Server::shutdownNow);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAN_CHANGED", "PLAN_ENDED", "MAJORITY_ANSWERS"})
  void aRefusalAfterALostConnectionKeepsItsReasonAndIsMarked(String refusal) throws IOException {
    var failure = confirm(Status.UNAVAILABLE.asRuntimeException(), refusal);
    assertThat(failure.reason()).isEqualTo(refusal);
    assertThat(failure.isUnanswered()).isTrue();
  }

  @Test
  void aMemberThatDeclinesTheConfirmationLeavesNoDoubt() throws IOException {
    var failure = confirm(error(Status.Code.UNAVAILABLE, "NOT_READY"), "PLAN_CHANGED");
    assertThat(failure.reason()).isEqualTo("PLAN_CHANGED");
    assertThat(failure.isUnanswered()).isFalse();
  }

  @Test
  void aCancellationThatLeavesAMemberInDoubtHasFailed() throws IOException {
    var members = List.of(member(Status.UNAVAILABLE.asRuntimeException()));
    var client = new AdminClient(AdminCredentials.PLAIN, members);
    var failure =
        catchThrowableOfType(AdminCallException.class, () -> client.cancelRecovery("plan"));
    assertThat(failure.reason()).isEqualTo("IN_DOUBT");
    assertThat(failure).hasMessageContaining("orders-1");
  }

  /// Confirms a plan at two members. The first fails with `failure`, and the second refuses.
  private AdminCallException confirm(StatusRuntimeException failure, String refusal)
      throws IOException {
    var members = List.of(member(failure), member(error(Status.Code.FAILED_PRECONDITION, refusal)));
    var client = new AdminClient(AdminCredentials.PLAIN, members);
    return catchThrowableOfType(AdminCallException.class, () -> client.confirmRecovery("plan"));
  }

  private AdminClient.Endpoint member(StatusRuntimeException failure) throws IOException {
    var service =
        new AdminGrpc.AdminImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            out.onNext(StatusResponse.getDefaultInstance());
            out.onCompleted();
          }

          @Override
          public void recover(RecoverRequest request, StreamObserver<RecoverResponse> out) {
            out.onError(failure);
          }

          @Override
          public void cancelRecovery(
              CancelRecoveryRequest request, StreamObserver<CancelRecoveryResponse> out) {
            out.onNext(CancelRecoveryResponse.newBuilder().addNodesInDoubt("orders-1").build());
            out.onCompleted();
          }
        };
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    Server server = NettyServerBuilder.forAddress(address).addService(service).build().start();
    servers.add(server);
    return new AdminClient.Endpoint("member", "127.0.0.1:" + server.getPort());
  }

  private static StatusRuntimeException error(Status.Code code, String reason) {
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(code.value())
            .addDetails(Any.pack(ErrorInfo.newBuilder().setReason(reason).build()))
            .build());
  }
}
