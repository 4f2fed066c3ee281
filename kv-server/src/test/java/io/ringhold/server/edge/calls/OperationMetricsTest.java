package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.wire.GrpcErrors;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OperationMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final OperationMetrics times = new OperationMetrics(registry);

  /// A call as the server's own code sees it, and what it hears of the client.
  private record Arrived(
      ServerCall<Message, Message> call, ServerCall.Listener<Message> listener) {}

  private Arrived arrive(String method) {
    return arrive(method, new Metadata());
  }

  private Arrived arrive(String method, Metadata headers) {
    AtomicReference<ServerCall<Message, Message>> seen = new AtomicReference<>();
    ServerCall.Listener<Message> listener =
        times.interceptCall(
            new SilentCall(method),
            headers,
            (call, _) -> {
              seen.set(call);
              return new ServerCall.Listener<>() {};
            });
    return new Arrived(Objects.requireNonNull(seen.get()), listener);
  }

  private long count(String verb, String outcome) {
    Timer timer =
        registry.find("ringhold.operation").tag("verb", verb).tag("outcome", outcome).timer();
    return timer == null ? 0 : timer.count();
  }

  @Test
  void anEndIsCountedByItsOutcome() {
    arrive("ringhold.v1.Kv/Put").call().close(Status.OK, new Metadata());
    StatusRuntimeException limit = GrpcErrors.of(Errors.limit("a key", 5_000, 4_096, "bytes"));
    arrive("ringhold.v1.Kv/Put")
        .call()
        .close(limit.getStatus(), Objects.requireNonNull(limit.getTrailers()));
    arrive("ringhold.v1.Kv/Scan").call().close(Status.INTERNAL, new Metadata());

    assertThat(count("put", "ok")).isEqualTo(1);
    assertThat(count("put", "LIMIT_EXCEEDED")).isEqualTo(1);
    assertThat(count("scan", "INTERNAL")).isEqualTo(1);
  }

  @Test
  void aCallWhoseClientHasGoneIsCountedOnce() {
    Arrived arrived = arrive("ringhold.v1.Kv/Get");
    arrived.listener().onCancel();
    arrived.call().close(Status.OK, new Metadata());

    assertThat(count("get", "CANCELLED")).isEqualTo(1);
    assertThat(count("get", "ok")).isZero();
  }

  @Test
  void aConflictAndAScanThatWasLeftEarlyAreNoErrors() {
    times.ended("txn", RequestSummary.NONE, Errors.invalid(Errors.CONDITION_FAILED, "no"), 0);
    Arrived scan = arrive("ringhold.v1.Kv/Scan");
    scan.call().sendMessage(Empty.getDefaultInstance());
    scan.listener().onCancel();
    assertThat(times.traffic(false).getErrors()).isZero();
    assertThat(count("scan", "ok")).isEqualTo(1);

    arrive("ringhold.v1.Kv/Scan").listener().onCancel();
    assertThat(times.traffic(false).getErrors()).as("a scan without any answer").isEqualTo(1);
  }

  @Test
  void theRequestsOfACallAreCountedByItsSender() {
    var one = PipelineRequest.One.getDefaultInstance();
    var two = PipelineRequest.newBuilder().addRequests(one).addRequests(one).build();
    var ofNode = new Metadata();
    ofNode.put(PeerClients.STORE_ID, "disk");

    arrive("ringhold.v1.Kv/Put").listener().onMessage(Empty.getDefaultInstance());
    arrive("ringhold.v1.Kv/Pipeline").listener().onMessage(two);
    arrive("ringhold.v1.Kv/Pipeline", ofNode).listener().onMessage(two);

    var direct = registry.summary("ringhold.call.requests", "from", "client");
    assertThat(direct.count()).isEqualTo(2);
    assertThat(direct.totalAmount()).isEqualTo(3);
    var forwarded = registry.summary("ringhold.call.requests", "from", "node");
    assertThat(forwarded.count()).isEqualTo(1);
    assertThat(forwarded.totalAmount()).isEqualTo(2);
  }

  @Test
  void aStreamThatItsClientClosesIsNoError() {
    arrive("ringhold.v1.Kv/StreamingPipeline").listener().onCancel();
    assertThat(times.traffic(false).getErrors()).isZero();
  }

  @Test
  void onlyTheKeyValueServiceIsTimed() {
    arrive("ringhold.peer.v1.Peer/ConfirmTerms").call().close(Status.OK, new Metadata());

    assertThat(registry.getMeters()).isEmpty();
  }

  private static final class SilentCall extends ServerCall<Message, Message> {
    private final MethodDescriptor<Message, Message> method;

    SilentCall(String method) {
      this.method =
          MethodDescriptor.<Message, Message>newBuilder()
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(method)
              .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
              .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
              .build();
    }

    @Override
    public void request(int numMessages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Message message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Message, Message> getMethodDescriptor() {
      return method;
    }
  }
}
