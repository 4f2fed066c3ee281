package io.ringhold.client;

import io.ringhold.client.KvException.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides which cluster a call goes to when the endpoints lead to a new one. A single call follows
/// them. The calls of one operation stay in the cluster that answered the first of them.
final class ClusterBinding {
  interface Call<R> {
    R in(ClusterConnection session) throws InterruptedException;
  }

  private final SharedClientState connection;

  /// This is null if each call stands alone, and holds null until the operation has had an answer.
  private final @Nullable AtomicReference<@Nullable ClusterConnection> bound;

  /// The clusters that have given out what the calls rely on. With two, every call is refused.
  private final Set<String> requiredIds;

  ClusterBinding(SharedClientState connection) {
    this(connection, null, Set.of());
  }

  private ClusterBinding(
      SharedClientState connection,
      @Nullable AtomicReference<@Nullable ClusterConnection> bound,
      Set<String> requiredIds) {
    this.connection = connection;
    this.bound = bound;
    this.requiredIds = requiredIds;
  }

  SharedClientState connection() {
    return connection;
  }

  Set<String> requiredIds() {
    return requiredIds;
  }

  /// An operation within another stays in the cluster of that one.
  ClusterBinding forOperation() {
    return bound != null
        ? this
        : new ClusterBinding(connection, new AtomicReference<>(), requiredIds);
  }

  ClusterBinding to(ClusterConnection session) {
    return new ClusterBinding(connection, new AtomicReference<>(session), requiredIds);
  }

  /// An empty id stands for a cluster that has not told its id, and requires nothing.
  ClusterBinding requiring(Set<String> ids) {
    var all = new HashSet<>(requiredIds);
    all.addAll(ids);
    all.remove("");
    return new ClusterBinding(connection, bound, all);
  }

  <R> R run(Deadline deadline, Call<R> call) {
    return run(deadline, () -> true, call);
  }

  /// @param mayFollow whether the call would mean the same in a new cluster
  <R> R run(Deadline deadline, BooleanSupplier mayFollow, Call<R> call) {
    ClusterConnection session = session();
    try {
      return runIn(session, deadline, call);
    } catch (KvException e) {
      // Only a single call switches the client to the new cluster. So a program that
      // has read a version is refused when it uses it, even if a lease has noticed the change
      // first.
      if (!isWrongCluster(e)
          || !session.channels().isReplaced()
          || session.equals(boundSession())) {
        throw e;
      }
      ClusterConnection successor = connection.successorOf(session);
      if (!mayFollow.getAsBoolean()) {
        throw e;
      }
      return runIn(successor, deadline, call);
    }
  }

  private @Nullable ClusterConnection boundSession() {
    return bound == null ? null : bound.get();
  }

  ClusterConnection session() {
    ClusterConnection session = boundSession();
    return session == null ? connection.session() : session;
  }

  private <R> R runIn(ClusterConnection session, Deadline deadline, Call<R> call) {
    try {
      requireIds(session, deadline);
      R answer = call.in(session);
      bindTo(session);
      return answer;
    } catch (KvException e) {
      if (e.kind() != Kind.UNAVAILABLE && !isWrongCluster(e)) {
        bindTo(session);
      }
      throw e;
    } catch (InterruptedException e) {
      throw ShardCaller.interrupted(e);
    }
  }

  private void bindTo(ClusterConnection session) {
    if (bound != null) {
      bound.compareAndSet(null, session);
    }
  }

  private void requireIds(ClusterConnection session, Deadline deadline)
      throws InterruptedException {
    for (String required : requiredIds) {
      String id = session.clusterId(deadline);
      if (!id.isEmpty() && !id.equals(required)) {
        // If it is the session that is out of date, this finds it replaced.
        session.mapCache().fetch(deadline);
        throw AttemptFailure.OF_OTHER_CLUSTER.as(
            Kind.REFUSED, AttemptFailure.OF_OTHER_CLUSTER.message());
      }
    }
  }

  private static boolean isWrongCluster(KvException e) {
    return e.kind() == Kind.REFUSED && e.reason().equals(AttemptFailure.WRONG_CLUSTER);
  }
}
