package io.ringhold.client;

import io.ringhold.client.KvException.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides which cluster a call goes to when the endpoints lead to a recovery of the client's. A
/// single call follows them. The calls of one operation stay in the cluster that answered the first
/// of them.
final class ClusterBinding {
  interface Call<R> {
    R in(ClusterConnection connection) throws InterruptedException;
  }

  private final SharedClientState shared;

  /// Holds the cluster that this binding is pinned to, once one responds. Null if it never pins.
  private final @Nullable AtomicReference<@Nullable ClusterConnection> bound;

  /// The cluster ids that calls insist on, such as that of a fence. Any mismatch fails the call.
  private final Set<String> requiredIds;

  ClusterBinding(SharedClientState shared) {
    this(shared, null, Set.of());
  }

  private ClusterBinding(
      SharedClientState shared,
      @Nullable AtomicReference<@Nullable ClusterConnection> bound,
      Set<String> requiredIds) {
    this.shared = shared;
    this.bound = bound;
    this.requiredIds = requiredIds;
  }

  SharedClientState shared() {
    return shared;
  }

  Set<String> requiredIds() {
    return requiredIds;
  }

  /// Returns a binding that pins its calls to the first cluster that answers; `this` if it does so.
  ClusterBinding forOperation() {
    return bound != null ? this : new ClusterBinding(shared, new AtomicReference<>(), requiredIds);
  }

  ClusterBinding to(ClusterConnection connection) {
    return new ClusterBinding(shared, new AtomicReference<>(connection), requiredIds);
  }

  /// Returns a binding that also requires these cluster ids. An empty (unknown) id is ignored.
  ClusterBinding requiring(Set<String> ids) {
    var all = new HashSet<>(requiredIds);
    all.addAll(ids);
    all.remove("");
    return new ClusterBinding(shared, bound, all);
  }

  <R> R run(Deadline deadline, Call<R> call) {
    return run(deadline, () -> true, call);
  }

  /// @param mayFollow whether the call may be repeated in a recovery that has replaced this cluster
  <R> R run(Deadline deadline, BooleanSupplier mayFollow, Call<R> call) {
    ClusterConnection connection = connection();
    try {
      return runIn(connection, deadline, call);
    } catch (KvException e) {
      // Only a single call switches the client to the new cluster. So a program that has read a
      // version is refused when it uses it, even if a lease has noticed the change first.
      if (!isWrongCluster(e)
          || !connection.channels().isReplaced()
          || connection.equals(boundConnection())) {
        throw e;
      }
      ClusterConnection successor = shared.successorOf(connection);
      if (!mayFollow.getAsBoolean()) {
        throw e;
      }
      return runIn(successor, deadline, call);
    }
  }

  private @Nullable ClusterConnection boundConnection() {
    return bound == null ? null : bound.get();
  }

  ClusterConnection connection() {
    ClusterConnection connection = boundConnection();
    return connection == null ? shared.connection() : connection;
  }

  private <R> R runIn(ClusterConnection connection, Deadline deadline, Call<R> call) {
    try {
      requireIds(connection, deadline);
      R answer = call.in(connection);
      bindTo(connection);
      return answer;
    } catch (KvException e) {
      if (e.kind() != Kind.UNAVAILABLE && !isWrongCluster(e)) {
        bindTo(connection);
      }
      throw e;
    } catch (InterruptedException e) {
      throw ShardCaller.interrupted(e);
    }
  }

  private void bindTo(ClusterConnection connection) {
    if (bound != null) {
      bound.compareAndSet(null, connection);
    }
  }

  private void requireIds(ClusterConnection connection, Deadline deadline)
      throws InterruptedException {
    for (String required : requiredIds) {
      String id = connection.clusterId(deadline);
      if (!id.isEmpty() && !id.equals(required)) {
        // If it is the connection that is out of date, this finds it replaced.
        connection.mapCache().fetch(deadline);
        throw AttemptFailure.OF_OTHER_CLUSTER.as(Kind.REFUSED);
      }
    }
  }

  private static boolean isWrongCluster(KvException e) {
    return e.kind() == Kind.REFUSED && e.reason().equals(AttemptFailure.WRONG_CLUSTER);
  }
}
