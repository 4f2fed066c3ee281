package io.ringhold.client;

import io.grpc.MethodDescriptor;
import io.ringhold.client.KvException.Kind;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs calls that any node can serve or forward, such as admin, SQL and AVAILABLE requests. It
/// tries node after node until one succeeds, or the deadline passes.
///
/// @param attemptTimeout how long one node may take
/// @param staysWithOneNode whether all calls use one node until it fails. Requests then share RPCs,
///   and a silent node delays only the requests in flight
record AnyNodeCaller(
    ClusterBinding binding, Duration deadline, Duration attemptTimeout, boolean staysWithOneNode) {
  /// The refusals of a retry that do not show that an earlier attempt has failed. That attempt may
  /// have made the epoch old, or taken the caller's own rights away. Another cluster knows nothing
  /// of it. A recovery that a crashed survivor has stored can be refused by the other survivors.
  private static final Set<String> INCONCLUSIVE_REFUSALS =
      Set.of(
          "EPOCH_OLD",
          "UNAUTHENTICATED",
          "PERMISSION_DENIED",
          AttemptFailure.WRONG_CLUSTER,
          "PLAN_CHANGED",
          "MAJORITY_ANSWERS",
          "NO_COPY",
          "BUILD_TOO_OLD",
          "REPLAY_FAILED");

  AnyNodeCaller(ClusterBinding binding, Duration deadline, Duration attemptTimeout) {
    this(binding, deadline, attemptTimeout, false);
  }

  <Q, R> R read(MethodDescriptor<Q, R> method, Q request) {
    return run(method, request, Effect.NONE);
  }

  /// Sends a change, and retries it even if an attempt may have been applied. The change must be
  /// idempotent, or name the cluster epoch that it expects, so that it takes effect only once.
  <Q, R> R change(MethodDescriptor<Q, R> method, Q request) {
    return run(method, request, Effect.REPEATABLE);
  }

  /// Sends a change, and does not retry it once a node may have begun it.
  <Q, R> R changeOnce(MethodDescriptor<Q, R> method, Q request) {
    return run(method, request, Effect.ONCE);
  }

  private enum Effect {
    NONE,
    REPEATABLE,
    ONCE
  }

  private <Q, R> R run(MethodDescriptor<Q, R> method, Q request, Effect effect) {
    var end = Deadline.in(deadline);
    // A change of the cluster was decided on the state and the epoch of one cluster.
    return binding.run(
        end,
        () -> effect != Effect.REPEATABLE && RequestPortability.isPortable(request),
        connection -> runIn(connection, method, request, effect, end));
  }

  private <Q, R> R runIn(
      ClusterConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Effect effect,
      Deadline end)
      throws InterruptedException {
    ClusterMapCache mapCache = connection.mapCache();
    boolean changes = effect != Effect.NONE;
    var backoff = new Backoff();
    var history = new FailureHistory();
    if (staysWithOneNode) {
      mapCache.clusterMap(end);
    }
    AttemptFailure doubt = null;
    AttemptFailure told = null; // says more than the silence in which the time ran out
    String avoid = null;
    while (true) {
      RpcTarget target = staysWithOneNode ? mapCache.sticky(avoid) : mapCache.anyone(avoid);
      try {
        R answer =
            connection.channels().call(target, method, request, end.remaining(attemptTimeout));
        mapCache.heardFrom(target.address());
        return answer;
      } catch (AttemptException e) {
        var failure = e.failure();
        avoid = failure.reason().equals(AttemptFailure.LOCKED) ? null : target.address();
        switch (failure.verdict()) {
          case REFUSED -> throw refused(failure, doubt);
          case UNABLE -> throw givenUp(failure, doubt);
          case NOT_NOW -> told = failure;
          case UNREACHABLE, STRANGER -> mapCache.silent(target.address());
          case LOST, IN_DOUBT -> {
            if (effect == Effect.ONCE) {
              if (staysWithOneNode && !failure.isInterruption()) {
                mapCache.silent(target.address());
              }
              throw failure.reason().equals("PARTIALLY_APPLIED")
                  ? failure.as(Kind.INDETERMINATE)
                  : indeterminate(failure);
            }
            doubt = changes ? failure : null;
            if (!failure.isInterruption()) {
              mapCache.silent(target.address());
            }
          }
        }
        // A retry needs time for a whole attempt, because an attempt that the deadline cuts off has
        // an unknown outcome.
        boolean tooLate =
            changes
                && failure.verdict() != AttemptFailure.Verdict.UNREACHABLE
                && !failure.reason().equals(AttemptFailure.WRONG_CLUSTER)
                && end.remaining().compareTo(attemptTimeout) < 0;
        AttemptFailure last = history.add(failure);
        boolean giveUp = mapCache.shouldGiveUp(target.address(), failure);
        if (giveUp || tooLate || !paused(end, backoff.next(failure.retryAfter()))) {
          throw givenUp(told == null ? last : told, doubt);
        }
      }
    }
  }

  private static boolean paused(Deadline end, Duration wait) {
    try {
      return end.sleep(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static KvException refused(AttemptFailure failure, @Nullable AttemptFailure doubt) {
    return doubt != null && INCONCLUSIVE_REFUSALS.contains(failure.reason())
        ? indeterminate(doubt)
        : failure.as(Kind.REFUSED);
  }

  private static KvException givenUp(AttemptFailure failure, @Nullable AttemptFailure doubt) {
    return doubt == null ? failure.as(Kind.UNAVAILABLE) : indeterminate(doubt);
  }

  private static KvException indeterminate(AttemptFailure doubt) {
    return doubt.as(
        Kind.INDETERMINATE, "it is not known whether the change was made: " + doubt.message());
  }
}
