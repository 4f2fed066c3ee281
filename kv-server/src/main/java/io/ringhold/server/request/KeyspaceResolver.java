package io.ringhold.server.request;

import io.ringhold.available.OperationContract;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.time.Deadline;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Finds keyspaces by name, and rejects what their mode or the feature level does not support.
public record KeyspaceResolver(String node, Supplier<ClusterState> state, Refresh refresh) {
  /// The keyspace that every cluster has.
  public static final Keyspace DEFAULT =
      new Keyspace(
          Keyspace.DEFAULT, 1, RequestLimits.KEY_BYTES_MAX, RequestLimits.VALUE_BYTES_MAX, false);

  public interface Refresh {
    /// Refreshes this node's cluster state, and returns whether that succeeded before the deadline.
    boolean until(Deadline deadline) throws InterruptedException;
  }

  /// Finds a keyspace, checks that its mode supports `verb`, and runs `request` with it. It does
  /// not block: for a name that this node does not know, another thread asks the meta group.
  <T> CompletableFuture<T> within(
      Caller caller,
      String name,
      OperationContract verb,
      Function<Keyspace, CompletableFuture<T>> request) {
    Keyspace known = find(name).orElse(null);
    return caller.begin(
        /* mayBlock= */ known == null,
        () -> request.apply(offering(known == null ? named(caller, name) : known, verb)));
  }

  /// Returns the keyspace with this name, or fails if its mode does not support the verb.
  public Keyspace named(Caller caller, String name, OperationContract verb)
      throws InterruptedException {
    return offering(named(caller, name), verb);
  }

  static Keyspace offering(Keyspace keyspace, OperationContract verb) {
    if (keyspace.refusal(verb).orElse(null) instanceof String refusal) {
      throw Errors.wrongMode(refusal);
    }
    return keyspace;
  }

  /// Returns the keyspace with this name. If this node does not know it, it asks the meta group
  /// before it fails, because the keyspace may just have been created.
  public Keyspace named(Caller caller, String name) throws InterruptedException {
    Optional<Keyspace> known = find(name);
    if (known.isEmpty() && !refresh.until(caller.call().deadline())) {
      throw Errors.metaUnavailable(
          "node %s knows no keyspace '%s', and cannot ask the meta group whether there is one by now; nothing was changed, try again later"
              .formatted(node, name));
    }
    return known.or(() -> find(name)).orElseThrow(() -> Errors.unknownKeyspace(name));
  }

  /// Looks a keyspace up in this node's cluster state. An empty name means the default keyspace.
  public Optional<Keyspace> find(String name) {
    return state.get().keyspace(name.isEmpty() ? Keyspace.DEFAULT : name);
  }

  /// Throws unless the cluster's feature level allows leases and change histories (watch, backup).
  void requireLeasesAndHistories() {
    require(Feature.HISTORY_AND_LEASES, "watch, leases and backup");
  }

  void requireEdits() {
    require(
        Feature.EDITS, "increments, changing or keeping a time to live, and deletes of many keys");
  }

  void requireTransactions() {
    require(
        Feature.TRANSACTIONS,
        "transactions, snapshots, and atomic batches and fences without a {tag}");
  }

  void requireRangesAndManyEdits() {
    require(
        Feature.ANCHOR_COMMITS_LAST,
        "ranges, increments and changes of a time to live in transactions and batches");
  }

  public boolean allows(Feature feature) {
    return state.get().allows(feature);
  }

  private void require(Feature feature, String what) {
    if (!allows(feature)) {
      throw Errors.notReady(
          "%s work once all nodes have reported feature level %d; nothing was changed. A new cluster needs a few seconds for that. Otherwise upgrade all nodes"
              .formatted(what, feature.level()));
    }
  }
}
