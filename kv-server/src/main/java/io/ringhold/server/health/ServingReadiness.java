package io.ringhold.server.health;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.replica.Replica;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;
import org.jspecify.annotations.Nullable;

/// The readiness probe. It passes when the node serves, and each of its replicas has found a leader
/// and is current, also those that replace a lost disk. A shard that loses its leader later does
/// not fail it: all its nodes would leave service together, and take their healthy shards with
/// them. Only a node that has lost all its leaders counts as cut off. A quarantined shard does not
/// fail it either, because its requests are forwarded, unless all shards here are quarantined.
/// Quarkus has its own check for a node that is shutting down.
@Readiness
@ApplicationScoped
public class ServingReadiness implements HealthCheck {
  /// How long at most, after a node begins to serve, a single shard without a leader makes it
  /// unready. Elections need no longer.
  private static final Duration SETTLING_MAX = Duration.ofSeconds(60);

  private final NodeHolder nodes;
  private final TrailingReplicas trailing = new TrailingReplicas();
  private volatile @Nullable Long firstServedNanos;
  private volatile boolean settled;

  ServingReadiness(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public HealthCheckResponse call() {
    HealthCheckResponseBuilder response = HealthCheckResponse.named("serving");
    ServingNode node = nodes.servingOrNull();
    // A node serves its first shards while it opens the others, but a rollout must wait for all.
    if (node == null || node.raft().locals().isStarting()) {
      return response.down().withData("reason", nodes.waitingFor()).build();
    }
    if (node.recovery().survivor().isStopped()) {
      return response
          .down()
          .withData("reason", "the recovery waits: " + node.recovery().waitingFor())
          .build();
    }
    if (node.reconciler().isRemoved()) {
      return response.down().withData("reason", "the cluster has removed this disk").build();
    }
    if (node.reconciler().isInMaintenance()) {
      return response.down().withData("reason", "in maintenance").build();
    }
    // If it were ready, the next pod could be evicted while this one counts for no quorum.
    if (!node.available().hasStarted()) {
      return response.down().withData("reason", "opens its AVAILABLE replicas").build();
    }
    RaftNode raft = node.raft();
    Set<Integer> quarantined = raft.locals().quarantined().keySet();
    List<Replica> served =
        raft.replicas().stream()
            .filter(one -> one.problem() == null && !quarantined.contains(one.shard()))
            .toList();
    ClusterState state = node.view().state();
    String storeId = node.self().storeId();
    List<Replica> voting = placed(served, state, storeId);
    long leaderless = count(voting, replica -> replica.leader() == null);
    List<ReplicaReport> reports = voting.stream().map(one -> one.stats().report()).toList();
    Set<Integer> behind = trailing.update(state, storeId, reports, quarantined);
    long toRebuild = TrailingReplicas.toRebuild(state, storeId).size();
    long copying =
        raft.transfers().copies().stream().filter(copy -> behind.contains(copy.shard())).count();
    // A node without any replica is new, or has been drained: it can pass requests on.
    boolean nothingIsServed = served.isEmpty() && !quarantined.isEmpty();
    return response
        .status(
            hasLeaders(voting.size(), leaderless)
                && behind.isEmpty()
                && toRebuild == 0
                && !nothingIsServed)
        .withData("shards", raft.replicas().size())
        .withData("leads", count(served, replica -> node.name().equals(replica.leader())))
        .withData("leaderless", leaderless)
        .withData("behind", behind.size())
        .withData("copying", copying + toRebuild)
        .withData("quarantined", quarantined.size())
        .withData("damaged", raft.locals().damaged().size())
        .withData("disk", node.disk().level().toString())
        .build();
  }

  private boolean hasLeaders(long voting, long leaderless) {
    Long since = firstServedNanos;
    long now = System.nanoTime();
    if (since == null) {
      firstServedNanos = now;
    } else if (now - since > SETTLING_MAX.toNanos()) {
      settled = true;
    }
    if (leaderless == 0) {
      settled = true;
    }
    return hasLeaders(voting, leaderless, settled);
  }

  /// Whether no `voting` replica is `leaderless`. Once startup has `settled`, all but one may be.
  static boolean hasLeaders(long voting, long leaderless, boolean settled) {
    return leaderless == 0 || (settled && leaderless < voting);
  }

  /// Returns the replicas that the cluster document assigns to this disk. Others are left out, so
  /// as not to fail readiness: a new copy that cannot vote yet, or a removed one, knows no leader.
  private static List<Replica> placed(List<Replica> served, ClusterState state, String storeId) {
    return served.stream().filter(replica -> state.isPlaced(replica.shard(), storeId)).toList();
  }

  private static long count(List<Replica> replicas, Predicate<Replica> question) {
    return replicas.stream().filter(question).count();
  }
}
