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
  private final Semaphore places;
  private final AdaptiveTimeout patience;
  private final RetryBudget budget;
  private final ReplicaSelector speeds;
  private final Map<Integer, RequestIds> requestIds;

  ShardCaller(ClusterBinding binding, KvClientOptions options) {
    this.binding = binding;
    this.options = options;
    this.places = new Semaphore(options.maxOutstanding());
    this.patience = new AdaptiveTimeout(options.attemptTimeout(), System::nanoTime);
    this.budget = new RetryBudget(System::nanoTime);
    this.speeds = new ReplicaSelector(ThreadLocalRandom::current);
    this.requestIds = new ConcurrentHashMap<>();
  }

  /// For another view. The identities stay the same, since a shard remembers only so many.
  ShardCaller(ShardCaller shared, ClusterBinding binding, KvClientOptions options) {
    this.options = options;
    this.binding = binding;
    places = shared.places;
    patience = shared.patience;
    budget = shared.budget;
    speeds = shared.speeds;
    requestIds = shared.requestIds;
  }

  ShardCaller with(ClusterBinding other) {
    return new ShardCaller(this, other, options);
  }

  Duration deadline() {
    return options.deadline();
  }

  /// Which shard a call is for.
  interface Routing {
    int shard(ClusterMap map);
  }

  /// A call that changes nothing, so that it does not matter how often it is carried out.
  <Q, R> R read(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    return inPlace(
        () -> request,
        (session, deadline) -> attempts(session, routing, false, deadline).run(method, request));
  }

  /// Like [#read], for a call that waits for others of this client, and so must not take their
  /// places.
  <Q, R> R readWithoutPlace(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    var deadline = Deadline.in(options.deadline());
    return binding.run(
        deadline,
        () -> true,
        session -> attempts(session, routing, false, deadline).run(method, request));
  }

  /// A linearizable read of one shard, which any replica can answer: it goes to one that is quick.
  <Q, R> R readQuickly(MethodDescriptor<Q, R> method, Routing routing, Q request) {
    return inPlace(
        () -> request,
        (session, deadline) -> {
          ClusterMapCache mapCache = session.mapCache();
          int shard = routing.shard(mapCache.clusterMap(deadline));
          var attempts = attempts(session, routing, false, deadline);
          List<String> replicas = mapCache.replicas(shard);
          if (replicas.isEmpty()) {
            return attempts.run(method, request);
          }
          long began = System.nanoTime();
          var replica = speeds.choose(shard, replicas, began);
          int asked = 1;
          try {
            if (!replica.address().equals(replicas.get(0))) {
              R answer = attempts.askFollower(replica.address(), method, request);
              if (answer != null) {
                return answer;
              }
              asked = 2;
            }
            return attempts.run(method, request);
          } finally {
            long now = System.nanoTime();
            // A detour was in vain and shall not look like a slightly slower answer.
            replica.took(asked * (now - began), now);
          }
        });
  }

  /// A call that changes something. Every attempt bears the same identity, under which the servers
  /// apply it once.
  ///
  /// A shard forgets its clients when its time jumps ahead. If no attempt can have been applied,
  /// the call begins once more with a new identity, which is not dated before the shard's time.
  <Q, R> R write(
      MethodDescriptor<Q, R> method, Routing routing, Function<RequestIdentity, Q> request) {
    return inPlace(
        () -> request.apply(RequestIdentity.getDefaultInstance()),
        (session, deadline) -> {
          try {
            return writeWithOneIdentity(session, method, routing, request, 0, deadline);
          } catch (KvException e) {
            if (e.kind() != Kind.REFUSED || !e.reason().equals("SESSION_EXPIRED")) {
              throw e;
            }
            return writeWithOneIdentity(
                session, method, routing, request, shardTimeMs(e), deadline);
          }
        });
  }

  /// Returns 0 if the node has not told it, as older ones do not.
  private static long shardTimeMs(KvException expired) {
    String told = expired.metadata().getOrDefault("shard_time_ms", "");
    return told.matches("[0-9]{1,18}") ? Long.parseLong(told) : 0;
  }

  private <Q, R> R writeWithOneIdentity(
      ClusterConnection session,
      MethodDescriptor<Q, R> method,
      Routing routing,
      Function<RequestIdentity, Q> request,
      long notBeforeMs,
      Deadline deadline)
      throws InterruptedException {
    int shard = routing.shard(session.mapCache().clusterMap(deadline));
    var ids = requestIds.computeIfAbsent(shard, number -> new RequestIds());
    var identity = ids.open(deadline);
    if (identity == null) {
      throw busy(RequestIds.WINDOW + " later writes to the shard");
    }
    if (identity.getIssuedAtMs() < notBeforeMs) {
      identity = identity.toBuilder().setIssuedAtMs(notBeforeMs).build();
    }
    try {
      return attempts(session, routing, true, deadline).run(method, request.apply(identity));
    } finally {
      ids.close(identity);
    }
  }

  private ShardRetryLoop attempts(
      ClusterConnection session, Routing routing, boolean changes, Deadline deadline) {
    return new ShardRetryLoop(
        session.channels(), session.mapCache(), budget, routing, changes, deadline, patience);
  }

  private interface Body<R> {
    R run(ClusterConnection session, Deadline deadline) throws InterruptedException;
  }

  private <R> R inPlace(Supplier<Object> request, Body<R> body) {
    var deadline = Deadline.in(options.deadline());
    try {
      if (!places.tryAcquire(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
        throw busy(options.maxOutstanding() + " calls");
      }
      try {
        return binding.run(
            deadline,
            () -> RequestPortability.isPortable(request.get()),
            session -> body.run(session, deadline));
      } finally {
        places.release();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// A wait for something that had not been sent was interrupted.
  static KvException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return KvException.of(
        Kind.UNAVAILABLE, "INTERRUPTED", "the caller was interrupted", Map.of(), e);
  }

  private static KvException busy(String others) {
    return KvException.of(
        Kind.UNAVAILABLE,
        "CLIENT_BUSY",
        "this client waits for the answers to " + others + " already, and none came in time",
        Map.of(),
        null);
  }
}
