package io.ringhold.client;

import io.grpc.MethodDescriptor;
import io.ringhold.api.v1.RequestIdentity;
import io.ringhold.client.KvException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs the client's calls to shards. It gives each a deadline, limits how many are in flight, and
/// gives each write a request id, so that retries are applied once.
final class ShardCaller {
  private final ClusterBinding binding;
  private final KvClientOptions options;
  private final Semaphore permits;
  private final AdaptiveTimeout timeouts;
  private final RetryBudget budget;
  private final ReplicaSelector selector;
  private final Map<Integer, RequestIds> requestIds;

  ShardCaller(ClusterBinding binding, KvClientOptions options) {
    this.binding = binding;
    this.options = options;
    this.permits = new Semaphore(options.maxOutstanding());
    this.timeouts = new AdaptiveTimeout(options.attemptTimeout(), System::nanoTime);
    this.budget = new RetryBudget(System::nanoTime);
    this.selector = new ReplicaSelector(ThreadLocalRandom::current);
    this.requestIds = new ConcurrentHashMap<>();
  }

  /// Creates a caller that shares the limits and request ids of `shared`, because a shard keeps
  /// deduplication state for only a limited number of client ids.
  ShardCaller(ShardCaller shared, ClusterBinding binding, KvClientOptions options) {
    this.options = options;
    this.binding = binding;
    permits = shared.permits;
    timeouts = shared.timeouts;
    budget = shared.budget;
    selector = shared.selector;
    requestIds = shared.requestIds;
  }

  ShardCaller with(ClusterBinding other) {
    return new ShardCaller(this, other, options);
  }

  TracePropagator traces() {
    return binding.connection().channels().traces();
  }

  Duration deadline() {
    return options.deadline();
  }

  interface Routing {
    int shard(ClusterMap map);
  }

  /// Runs a call that changes nothing, and so can be retried freely.
  <Q, R> R read(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    return read(method, routing, request, /* paced= */ false);
  }

  /// @param paced whether it is a transaction's read that the [TxnPacer] may hold back
  <Q, R> R read(MethodDescriptor<Q, R> method, Routing routing, Q request, boolean paced) {
    return withPermit(
        () -> request,
        (connection, deadline) ->
            retryLoop(connection, routing, false, deadline).run(method, request, paced));
  }

  /// Like [#read], but does not count against `maxOutstanding`. It is for wait queue requests,
  /// which may wait for other calls of this client and must not block those.
  <Q, R> R readWithoutPermit(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    var deadline = Deadline.in(options.deadline());
    return binding.run(
        deadline,
        connection -> retryLoop(connection, routing, false, deadline).run(method, request));
  }

  /// Runs a linearizable read at the replica that seems quickest. If a follower fails, the read
  /// goes to the leader.
  <Q, R> R readQuickly(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    return withPermit(
        () -> request,
        (connection, deadline) -> {
          ClusterMapCache mapCache = connection.mapCache();
          int shard = routing.shard(mapCache.clusterMap(deadline));
          var retryLoop = retryLoop(connection, routing, false, deadline);
          List<String> replicas = mapCache.replicas(shard);
          if (replicas.isEmpty()) {
            return retryLoop.run(method, request);
          }
          long began = System.nanoTime();
          var replica = selector.choose(shard, replicas, began);
          int asked = 1;
          try {
            if (!replica.address().equals(replicas.get(0))) {
              R answer = retryLoop.askFollower(replica.address(), method, request);
              if (answer != null) {
                return answer;
              }
              asked = 2;
            }
            return retryLoop.run(method, request);
          } finally {
            long now = System.nanoTime();
            // A failed attempt at a follower must not look like a slightly slower response.
            replica.took(asked * (now - began), now);
          }
        });
  }

  /// Runs a write. Every attempt has the same request id, so the shard applies it only once.
  ///
  /// A shard whose clock has jumped ahead refuses the id with `SESSION_EXPIRED`. If no attempt can
  /// have been applied, the write runs once more, under a new id not dated before the shard's time.
  <Q, R> R write(
      MethodDescriptor<Q, R> method, Routing routing, Function<RequestIdentity, Q> request) {
    return withPermit(
        () -> request.apply(RequestIdentity.getDefaultInstance()),
        (connection, deadline) -> {
          try {
            return writeWithOneIdentity(connection, method, routing, request, 0, deadline);
          } catch (KvException e) {
            if (e.kind() != Kind.REFUSED || !e.reason().equals("SESSION_EXPIRED")) {
              throw e;
            }
            return writeWithOneIdentity(
                connection, method, routing, request, shardTimeMs(e), deadline);
          }
        });
  }

  /// Returns the shard's clock time from a `SESSION_EXPIRED` error; 0 if an older node omits it.
  private static long shardTimeMs(KvException expired) {
    return EpochInterceptor.parse(expired.metadata().getOrDefault("shard_time_ms", ""));
  }

  private <Q, R> R writeWithOneIdentity(
      ClusterConnection connection,
      MethodDescriptor<Q, R> method,
      Routing routing,
      Function<RequestIdentity, Q> request,
      long notBeforeMs,
      Deadline deadline)
      throws InterruptedException {
    int shard = routing.shard(connection.mapCache().clusterMap(deadline));
    var ids = requestIds.computeIfAbsent(shard, number -> new RequestIds());
    var identity = ids.open(deadline);
    if (identity == null) {
      throw busy(RequestIds.WINDOW + " later writes to the shard");
    }
    if (identity.getIssuedAtMs() < notBeforeMs) {
      identity = identity.toBuilder().setIssuedAtMs(notBeforeMs).build();
    }
    try {
      return retryLoop(connection, routing, true, deadline).run(method, request.apply(identity));
    } finally {
      ids.close(identity);
    }
  }

  private ShardRetryLoop retryLoop(
      ClusterConnection connection, Routing routing, boolean changes, Deadline deadline) {
    return new ShardRetryLoop(
        connection.channels(), connection.mapCache(), budget, routing, changes, deadline, timeouts);
  }

  private interface Body<R> {
    R run(ClusterConnection connection, Deadline deadline) throws InterruptedException;
  }

  private <R> R withPermit(Supplier<Object> request, Body<R> body) {
    var deadline = Deadline.in(options.deadline());
    try {
      if (!permits.tryAcquire(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
        throw busy(options.maxOutstanding() + " calls");
      }
      try {
        return binding.run(
            deadline,
            () -> RequestPortability.isPortable(request.get()),
            connection -> body.run(connection, deadline));
      } finally {
        permits.release();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Restores the thread's interrupt flag, and returns an `INTERRUPTED` error for the caller.
  static KvException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new UnavailableException("INTERRUPTED", "the caller was interrupted", Map.of(), e);
  }

  private static KvException busy(String others) {
    return new UnavailableException(
        "CLIENT_BUSY",
        "this client waits for the answers to " + others + " already, and none came in time");
  }
}
