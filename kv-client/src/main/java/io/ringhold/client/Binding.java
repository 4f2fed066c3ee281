package io.ringhold.client;

import io.ringhold.client.KvException.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides in which cluster a call is made. A single call follows the endpoints to a new cluster.
/// The calls of one operation stay in the cluster that has answered the first of them.
final class Binding {
  interface Call<R> {
    R in(Session session) throws InterruptedException;
  }

  private final Connection connection;

  /// This is null if each call stands alone, and holds null until the operation has had an answer.
  private final @Nullable AtomicReference<@Nullable Session> bound;

  /// The clusters that have given out what the calls rely on. With two, every call is refused.
  private final Set<String> requiredIds;

  Binding(Connection connection) {
    this(connection, null, Set.of());
  }

  private Binding(
      Connection connection,
      @Nullable AtomicReference<@Nullable Session> bound,
      Set<String> requiredIds) {
    this.connection = connection;
    this.bound = bound;
    this.requiredIds = requiredIds;
  }

  Connection connection() {
    return connection;
  }

  Set<String> requiredIds() {
    return requiredIds;
  }

  /// An operation within another stays in the cluster of that one.
  Binding forOperation() {
    return bound != null ? this : new Binding(connection, new AtomicReference<>(), requiredIds);
  }

  Binding to(Session session) {
    return new Binding(connection, new AtomicReference<>(session), requiredIds);
  }

  /// An empty id stands for a cluster that has not told its id, and requires nothing.
  Binding requiring(Set<String> ids) {
    var all = new HashSet<>(requiredIds);
    all.addAll(ids);
    all.remove("");
    return new Binding(connection, bound, all);
  }

  <R> R run(Deadline deadline, Call<R> call) {
    return run(deadline, () -> true, call);
  }

  /// @param mayFollow whether the call would mean the same in a new cluster
  <R> R run(Deadline deadline, BooleanSupplier mayFollow, Call<R> call) {
    Session session = session();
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
      Session successor = connection.successorOf(session);
      if (!mayFollow.getAsBoolean()) {
        throw e;
      }
      return runIn(successor, deadline, call);
    }
  }

  private @Nullable Session boundSession() {
    return bound == null ? null : bound.get();
  }

  Session session() {
    Session session = boundSession();
    return session == null ? connection.session() : session;
  }

  private <R> R runIn(Session session, Deadline deadline, Call<R> call) {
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
      throw Calls.interrupted(e);
    }
  }

  private void bindTo(Session session) {
    if (bound != null) {
      bound.compareAndSet(null, session);
    }
  }

  private void requireIds(Session session, Deadline deadline) throws InterruptedException {
    for (String required : requiredIds) {
      String id = session.clusterId(deadline);
      if (!id.isEmpty() && !id.equals(required)) {
        // If it is the session that is out of date, this finds it replaced.
        session.mapCache().fetch(deadline);
        throw Failure.OF_OTHER_CLUSTER.as(Kind.REFUSED, Failure.OF_OTHER_CLUSTER.message());
      }
    }
  }

  private static boolean isWrongCluster(KvException e) {
    return e.kind() == Kind.REFUSED && e.reason().equals(Failure.WRONG_CLUSTER);
  }
}
