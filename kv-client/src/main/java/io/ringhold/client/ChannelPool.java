package io.ringhold.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.client.AttemptFailure.Verdict;
import io.ringhold.client.Link.Slot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends single RPC attempts, and only to nodes of the client's cluster. Each node has one channel.
/// Streams that have no place on that channel get further ones.
final class ChannelPool implements AutoCloseable {
  /// The time that a connection gets to be established, across attempts. A JVM's first TLS
  /// handshake can outlast one attempt, so reconnecting for each attempt might never succeed.
  static final Duration CONNECT_TIME_MAX = Duration.ofSeconds(5);

  private final TracePropagator traces;
  private final Duration attemptTimeout;
  private final ClusterIdVerifier verifier;
  private final OpenLinks links;
  private final LinkFailurePolicy failures;

  ChannelPool(
      Function<String, ManagedChannelBuilder<?>> connecting,
      List<String> endpoints,
      EpochInterceptor epochs,
      TracePropagator traces,
      Duration attemptTimeout,
      Duration connectTimeout) {
    this.traces = traces;
    this.attemptTimeout = attemptTimeout;
    verifier = new ClusterIdVerifier(endpoints, this::send);
    links = new OpenLinks(connecting, epochs, verifier, attemptTimeout, connectTimeout);
    failures = new LinkFailurePolicy(links, verifier, connectTimeout);
  }

  TracePropagator traces() {
    return traces;
  }

  ClusterIdVerifier verifier() {
    return verifier;
  }

  /// Whether the endpoints now lead to a recovered cluster, so that this pool is closed for good.
  boolean isReplaced() {
    return links.isReplaced();
  }

  void setMembers(Set<String> addresses) {
    failures.setMembers(addresses);
  }

  void retain(Set<String> addresses) {
    links.retain(addresses);
  }

  <Q, R> R call(RpcTarget target, MethodDescriptor<Q, R> method, Q request, Duration timeout)
      throws AttemptException {
    // The status changes nothing, and a node tells it even when it has no map to show.
    if (!verifier.needsConfirmation(target.address())
        || method.equals(AdminGrpc.getStatusMethod())) {
      return send(target, method, request, timeout, traces.sampled());
    }
    var deadline = Deadline.in(timeout);
    confirm(target.address(), deadline);
    return send(target, method, request, deadline.remaining(), traces.sampled());
  }

  /// Fetches the cluster map from an address, and fails if the node belongs to another cluster.
  ClusterMapResponse mapAt(String address, Deadline deadline) throws AttemptException {
    try {
      return verifier.mapAt(address, deadline);
    } catch (AttemptException e) {
      throw unconfirmed(address, e.failure());
    }
  }

  private void confirm(String address, Deadline deadline) throws AttemptException {
    try {
      verifier.confirm(address, deadline);
    } catch (AttemptException e) {
      throw unconfirmed(address, e.failure());
    }
  }

  /// Turns the `failure` of a cluster id check into that of the request, which was not sent. Only a
  /// configured endpoint's refusal is final, as other addresses may belong to another cluster.
  private AttemptException unconfirmed(String address, AttemptFailure failure)
      throws AttemptException {
    links.requireOpen();
    if (failure.isInterruption()) {
      return new AttemptException(
          AttemptFailure.interrupted(false, failure.message(), failure.cause()));
    }
    Verdict verdict =
        switch (failure.verdict()) {
          case LOST, IN_DOUBT -> Verdict.UNREACHABLE;
          case REFUSED -> verifier.isEndpoint(address) ? Verdict.REFUSED : Verdict.STRANGER;
          case NOT_NOW, UNABLE, UNREACHABLE, STRANGER -> failure.verdict();
        };
    return new AttemptException(
        new AttemptFailure(
            verdict,
            failure.reason(),
            failure.message(),
            failure.metadata(),
            failure.retryAfter(),
            failure.cause()));
  }

  private <Q, R> R send(
      RpcTarget target, MethodDescriptor<Q, R> method, Q request, Duration timeout)
      throws AttemptException {
    return send(target, method, request, timeout, "");
  }

  private <Q, R> R send(
      RpcTarget target,
      MethodDescriptor<Q, R> method,
      Q request,
      Duration timeout,
      String traceparent)
      throws AttemptException {
    var link = links.acquire(new Slot(target.address(), 0));
    try {
      NodePipeline node = link.to(target);
      R answer =
          traceparent.isEmpty()
              ? node.call(method, request, timeout, target.paced())
              : node.alone(method, request, timeout, traceparent);
      link.sent();
      link.heard();
      return answer;
    } catch (AttemptException e) {
      throw failures.failed(e, link);
    } finally {
      link.release();
    }
  }

  <Q, R> Answers<R> stream(
      RpcTarget target, MethodDescriptor<Q, R> method, Q request, Deadline deadline)
      throws AttemptException {
    CallerContext.requireActive();
    if (verifier.needsConfirmation(target.address())) {
      confirm(target.address(), Deadline.in(deadline.remaining(attemptTimeout)));
    }
    for (int number = 0; ; number++) {
      var link = links.acquire(new Slot(target.address(), number));
      try {
        StreamPlace place = link.takeStreamPlace();
        if (place != null) {
          var tracker = new SendTracker();
          var call =
              ClientCalls.blockingV2ServerStreamingCall(
                  TracePropagator.withHeader(link.to(target).channel(), traces.sampled()),
                  method,
                  CallOptions.DEFAULT
                      .withStreamTracerFactory(tracker)
                      .withStreamTracerFactory(place),
                  request);
          return new Answers<>(link, place, tracker, call);
        }
      } finally {
        link.release(); // A stream that has started outlives the shutdown of its connection.
      }
    }
  }

  final class Answers<R> {
    private final Link link;
    private final StreamPlace place;
    private final SendTracker tracker;
    private final BlockingClientCall<?, R> call;

    private Answers(
        Link link, StreamPlace place, SendTracker tracker, BlockingClientCall<?, R> call) {
      this.link = link;
      this.place = place;
      this.tracker = tracker;
      this.call = call;
    }

    /// Returns the next response, or null at the end of the stream.
    @Nullable R next(Duration timeout) throws AttemptException, InterruptedException {
      links.requireOpen();
      try {
        R answer = call.read(timeout.toNanos(), TimeUnit.NANOSECONDS);
        link.heard();
        return answer;
      } catch (StatusException e) {
        throw failed(e);
      } catch (TimeoutException e) {
        cancel();
        throw failed(Status.DEADLINE_EXCEEDED.asException());
      }
    }

    private AttemptException failed(StatusException e) {
      var failure = CallerContext.failureOf(e, tracker.sent(), link.slot().address());
      return failures.failed(new AttemptException(failure), link);
    }

    void cancel() {
      call.cancel("no longer wanted", null);
      place.release();
    }
  }

  @Override
  public void close() {
    links.close();
  }
}
