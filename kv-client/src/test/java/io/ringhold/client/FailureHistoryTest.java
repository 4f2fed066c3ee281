package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class FailureHistoryTest {
  private static final byte[] KEY = {1};
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Status CAUSE = Status.UNAVAILABLE.withDescription("the real cause");

  /// Loading the classes of a first call can take longer than the deadline of these tests.
  @BeforeAll
  static void warmUp() throws IOException {
    try (var cluster = new FakeCluster();
        var client = cluster.client()) {
      client.put("", KEY, KEY, Condition.NONE);
    }
  }

  @Test
  void aTimeoutNamesTheLastFailureThatWasNoTimeout() {
    var history = new FailureHistory();
    AttemptFailure timeout = failure(Status.DEADLINE_EXCEEDED);
    AttemptFailure cause = failure(CAUSE);
    assertThat(history.add(timeout)).isEqualTo(timeout);
    history.add(failure(Status.INTERNAL));
    assertThat(history.add(cause)).isEqualTo(cause);
    history.add(timeout);

    AttemptFailure last = history.add(timeout);
    assertThat(last.message()).isEqualTo(timeout.message() + "; before that: " + cause.message());
    assertThat(last.reason()).isEqualTo("TIMEOUT");
    assertThat(last.verdict()).isEqualTo(timeout.verdict());
  }

  private static AttemptFailure failure(Status status) {
    return GrpcErrorClassifier.of(status.asException(), true, "node:1");
  }

  static Stream<Arguments> calls() {
    Consumer<KvClient> get = client -> client.get("", KEY, ReadLevel.LINEARIZABLE);
    Consumer<KvClient> scan = client -> client.scan("", ScanRange.all()).next();
    Consumer<KvClient> watch = client -> client.watch("", ScanRange.all(), "", false).nextPage();
    Consumer<KvClient> drain = client -> client.admin().drainNode("b", 1);
    return Stream.of(
        arguments("ClusterMap", get),
        // This call stands for one that has waited while another found the cause.
        arguments("ClusterMap", expectingFailure(get).andThen(get)),
        arguments("Get", get),
        arguments("Scan", scan),
        arguments("Watch", watch),
        arguments("DrainNode", drain));
  }

  private static Consumer<KvClient> expectingFailure(Consumer<KvClient> call) {
    return client ->
        assertThatThrownBy(() -> call.accept(client)).isInstanceOf(UnavailableException.class);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("calls")
  void aCallWhoseLastAttemptTimesOutStillNamesTheCause(String method, Consumer<KvClient> call)
      throws IOException {
    var failing = new FailsOnceThenTimesOut(method, new AtomicBoolean());
    try (var cluster = new FakeCluster()) {
      var options = KvClientOptions.to(cluster.node("a").address()).withDeadline(DEADLINE);
      try (var client =
          new KvClient(options, address -> FakeCluster.connecting(address).intercept(failing))) {
        assertThatThrownBy(() -> call.accept(client))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("the real cause");
      }
    }
  }

  /// The first attempt's message may say that nothing was written, but the second may have written.
  @Test
  void aWriteInDoubtNamesNoEarlierFailure() throws IOException {
    try (var cluster = new FakeCluster();
        var client = cluster.client(DEADLINE, DEADLINE)) {
      cluster.nodes.forEach(node -> node.always(FakeNode.doneButSilent()));
      cluster.node("a").next(FakeNode.error(Errors.retry("OVERLOADED", 1, Map.of())));
      assertThatThrownBy(() -> client.put("", KEY, KEY, Condition.NONE))
          .isInstanceOf(IndeterminateException.class)
          .hasMessageNotContaining("before that");
    }
  }

  /// Ends the calls of one method before they are sent.
  private record FailsOnceThenTimesOut(String name, AtomicBoolean hasFailed)
      implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (!name.equals(method.getBareMethodName())) {
        return next.newCall(method, options);
      }
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          Status status = hasFailed.getAndSet(true) ? Status.DEADLINE_EXCEEDED : CAUSE;
          listener.onClose(status, new Metadata());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendMessage(Q message) {}

        @Override
        public void halfClose() {}
      };
    }
  }
}
