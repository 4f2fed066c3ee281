package io.ringhold.server.recovery;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.RecoveredCluster;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.membership.ClusterStateDiscovery;
import io.ringhold.server.membership.ClusterView;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Stops a node whose cluster was recovered without it. The new cluster id keeps such a node out of
/// the new Raft groups, but several of them could still form a majority of the old ones.
public final class SupersededCheck {
  private static final Logger LOG = System.getLogger(SupersededCheck.class.getName());

  private final Path root;
  private final ClusterView view;
  private final List<String> seeds;
  private final ClusterStateDiscovery.Calls calls;
  private int turn;

  public SupersededCheck(
      Path root, ClusterView view, List<String> seeds, ClusterStateDiscovery.Calls calls) {
    this.root = root;
    this.view = view;
    this.seeds = seeds;
    this.calls = calls;
  }

  /// Asks all known nodes if the cluster was recovered without this disk. If so, it records that on
  /// the disk, and the result says why this node must stop.
  public CompletableFuture<Optional<String>> askAll() {
    return addresses().stream()
        .map(address ->
            CompletableFuture.supplyAsync(() -> ask(address), Thread::startVirtualThread))
        .reduce(
            CompletableFuture.completedFuture(Optional.empty()),
            (all, next) -> all.thenCombine(next, (one, other) -> one.or(() -> other)));
  }

  /// Like [#askAll], but blocks, and asks only one node, the next in rotation.
  public Optional<String> askNext() {
    List<String> addresses = addresses();
    return ask(addresses.get(Math.floorMod(turn++, addresses.size())));
  }

  private List<String> addresses() {
    return Stream.concat(view.state().belonging().map(Member::grpcAddress), seeds.stream())
        .distinct()
        .toList();
  }

  private Optional<String> ask(String address) {
    ClusterState own = view.state();
    try {
      return calls
          .fromSeed(address, own)
          .filter(heard -> RecoveredCluster.supersedes(heard, own))
          .map(heard -> remember(heard.clusterId()));
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "the document at {0} cannot be read: {1}", address, Causes.message(e));
      return Optional.empty();
    }
  }

  private synchronized String remember(String successor) {
    try {
      RecoveryFiles.of(root, view.state().clusterId()).storeSupersededBy(successor);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the disk did not store that it was given up: {0}", Causes.message(e));
    }
    return explain(successor);
  }

  static String explain(String successor) {
    return "the cluster was recovered without this disk, and now has the id %s. The disk was left as it is, and may have writes that the cluster lacks. Give the node an empty directory"
        .formatted(successor);
  }
}
