package io.ringhold.operator.admin;

import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.AdminGrpc.AdminBlockingStub;
import io.ringhold.api.admin.v1.CancelRecoveryRequest;
import io.ringhold.api.admin.v1.RecoverRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.status.StatusDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// Sends an admin RPC to a cluster's members in turn until one responds. Every change carries the
/// epoch that it was planned on, so a lost response does no harm: the retry is refused as stale. An
/// instance serves one round on one thread.
public final class AdminClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(10);

  /// @param member the member's name, for messages
  /// @param address the member's `host:port`
  public record Endpoint(String member, String address) {}

  private final AdminCredentials credentials;
  private final List<Endpoint> endpoints;

  /// @param endpoints the members to try, beginning with the likeliest to answer
  public AdminClient(AdminCredentials credentials, List<Endpoint> endpoints) {
    this.credentials = credentials;
    this.endpoints = new ArrayList<>(endpoints);
  }

  /// Tries an RPC on one member after another, and returns the first response. It throws a refusal
  /// at once, the first error if all fail, and [CancellationException] if the operator is stopping.
  public <T> T call(Function<AdminBlockingStub, T> rpc) throws AdminCallException {
    AdminCallException first = null;
    for (Endpoint endpoint : List.copyOf(endpoints)) {
      try {
        return ask(endpoint, rpc);
      } catch (StatusRuntimeException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw new CancellationException("stopped while it asked " + endpoint.member());
        }
        AdminCallException failure = AdminCallException.of(endpoint.member(), TIMEOUT, e);
        if (isAnswer(e)) {
          throw failure;
        }
        first = first == null ? failure : first;
        // A member that is cut off would otherwise cost each call of the round a whole timeout.
        endpoints.remove(endpoint);
        endpoints.addLast(endpoint);
      }
    }
    throw first == null ? AdminCallException.nobody() : first;
  }

  /// Tells a surviving member to carry out a plan for recovery from a lost majority. Members on
  /// empty disks answer NOT_READY and are skipped. A survivor replays its logs before it answers,
  /// so the deadline is long; a short status call comes first, to skip members that hang.
  public void confirmRecovery(String planId) throws AdminCallException {
    var request = RecoverRequest.newBuilder().setConfirmPlanId(planId).build();
    var isUnanswered = new AtomicBoolean();
    try {
      call(stub -> {
        var _ = stub.status(StatusRequest.getDefaultInstance());
        try {
          return stub.withDeadlineAfter(REPLAY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .recover(request);
        } catch (StatusRuntimeException e) {
          isUnanswered.compareAndSet(false, hasUnknownOutcome(e));
          throw e;
        }
      });
    } catch (AdminCallException e) {
      throw isUnanswered.get() ? e.asUnanswered() : e;
    }
  }

  /// Ends the confirmation of a recovery plan for good. It throws unless the members are certain
  /// that the plan has not been decided.
  public void cancelRecovery(String planId) throws AdminCallException {
    var request = CancelRecoveryRequest.newBuilder().setPlanId(planId).build();
    List<String> inDoubt = call(stub -> stub.cancelRecovery(request)).getNodesInDoubtList();
    if (!inDoubt.isEmpty()) {
      throw AdminCallException.inDoubt(inDoubt);
    }
  }

  private static boolean hasUnknownOutcome(StatusRuntimeException e) {
    return switch (e.getStatus().getCode()) {
      case DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> true;
      // A member that declines a call gives a reason, and a lost connection has none.
      case UNAVAILABLE -> StatusDetails.find(e, ErrorInfo.class).isEmpty();
      default -> false;
    };
  }

  /// Whether the error is a refusal by the cluster, which every other member would repeat.
  private static boolean isAnswer(StatusRuntimeException e) {
    return switch (e.getStatus().getCode()) {
      case FAILED_PRECONDITION, INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, ABORTED -> true;
      default -> false;
    };
  }

  private <T> T ask(Endpoint endpoint, Function<AdminBlockingStub, T> rpc) {
    ManagedChannel channel = credentials.channel(endpoint.address());
    try {
      return rpc.apply(
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } finally {
      channel.shutdownNow();
    }
  }
}
