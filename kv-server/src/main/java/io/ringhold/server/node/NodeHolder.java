package io.ringhold.server.node;

import io.ringhold.server.access.AuditLog;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.ClusterBootstrap;
import io.ringhold.server.membership.DiskRollbackDetector;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.log.EntryPacer;
import io.ringhold.server.request.Requests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Holds the node's lifecycle state and, once it has started, its [ServingNode]. The services need
/// both, because the gRPC port is open before the node serves and while it stops.
public final class NodeHolder {
  /// The queueing delay at which a node counts as unable to serve. Load shedding starts far lower.
  private static final Duration CLIENTS_WAIT_MAX = Duration.ofSeconds(1);

  private final AuditLog audit = new AuditLog(System::nanoTime);
  private final EntryPacer pacer = new EntryPacer();
  private volatile Duration clientsWait = Duration.ZERO;
  private volatile boolean isStopping;
  private final long startedAtNanos = System.nanoTime();
  private volatile ClusterBootstrap.@Nullable Introduction introduction;
  private volatile @Nullable ServingNode serving;
  private volatile @Nullable RaftNode raft;
  private volatile @Nullable Path shardsDirectory;
  private volatile int configuredShards;
  private volatile @Nullable DiskRollbackDetector detector;
  private volatile String waitingFor = "the node is starting";
  private volatile @Nullable Long stepBeganAtNanos = startedAtNanos;

  /// Publishes this node's identity to other nodes, although it does not serve yet.
  public void introduce(ClusterBootstrap.Introduction self) {
    introduction = self;
    waiting("the node waits for the others to found the cluster");
  }

  /// Sets the disk rollback detector. Call it before [#introduce], or peers get no progress marks.
  public void comparesMarksWith(DiskRollbackDetector started) {
    detector = started;
  }

  public @Nullable DiskRollbackDetector detectorOrNull() {
    return detector;
  }

  /// Records the step that the start has reached, so that its progress can be observed.
  public void starting(String step) {
    waitingFor = step;
    stepBeganAtNanos = System.nanoTime();
  }

  /// Returns how long the present step of the start has taken; zero while it waits for other nodes.
  public Duration stepTakes() {
    Long began = stepBeganAtNanos;
    return began == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - began);
  }

  /// Records that the start is waiting for other nodes, and for what.
  public void waiting(String what) {
    waitingFor = what;
    stepBeganAtNanos = null;
  }

  /// @param configured the number of shards that the settings give to each node
  public void keepsShardsIn(Path directory, int configured) {
    configuredShards = configured;
    shardsDirectory = directory;
  }

  /// Counts the shards on this node's disk, without the meta group. It is known long before they
  /// are open. For a disk that has none yet, it returns the number that the settings suggest.
  public int expectedShards() {
    return shardsDirectory instanceof Path directory
            && directory.toFile().list((_, name) -> name.startsWith("shard-"))
                instanceof String[] names
            && names.length > 0
        ? names.length
        : configuredShards;
  }

  /// Publishes the Raft node before the node serves, so that open replicas can confirm their
  /// leaders' reads while other shards still replay their logs.
  public void opensShardsOf(RaftNode started) {
    raft = started;
  }

  public @Nullable RaftNode raftOrNull() {
    return raft;
  }

  /// Whether this node has this store id and cluster id. The cluster id is compared only while the
  /// node serves. Always false before [#introduce] or [#serve] has set the node's identity.
  public boolean is(String storeId, @Nullable String clusterId) {
    ClusterBootstrap.Introduction self = introduction;
    ServingNode node = serving;
    return self != null
        && self.storeId().equals(storeId)
        && (node == null || node.view().state().clusterId().equals(clusterId));
  }

  /// The id of this node's cluster. It is empty while the node does not serve.
  public Optional<String> clusterId() {
    return Optional.ofNullable(serving).map(node -> node.view().state().clusterId());
  }

  /// Refuses a request that names another cluster. A node that is not serving refuses any cluster
  /// id, because it cannot check the id, and could begin to serve before the request runs.
  ///
  /// @param named the request's cluster id; null or empty skips the check
  public void requireCluster(@Nullable String named) {
    if (named != null && !named.isEmpty()) {
      ClusterIdCheck.require(serving().view().state(), named);
    }
  }

  /// How long a request waits before the node begins to work on it, as measured last.
  public Duration clientsWait() {
    return clientsWait;
  }

  public void clientsWait(Duration measured) {
    clientsWait = measured;
  }

  public EntryPacer pacer() {
    return pacer;
  }

  /// Marks the node as stopping. It still answers for a while, but should lead no shard.
  public void beginToStop() {
    isStopping = true;
  }

  public boolean isStopping() {
    return isStopping;
  }

  public boolean servesClients() {
    return serving != null && !isStopping && clientsWait.compareTo(CLIENTS_WAIT_MAX) < 0;
  }

  public void serve(ClusterBootstrap.Introduction self, ServingNode node) {
    introduction = self;
    serving = node;
  }

  public void stopServing() {
    waitingFor = "the node is stopping";
    serving = null;
    raft = null;
  }

  public ClusterBootstrap.Introduction introduction() {
    ClusterBootstrap.Introduction self = introduction;
    if (self == null) {
      throw Errors.notReady(waitingFor);
    }
    return self;
  }

  public ServingNode serving() {
    ServingNode node = serving;
    if (node == null) {
      throw Errors.notReady(waitingFor);
    }
    return node;
  }

  public Requests requests() {
    return serving().requests();
  }

  public @Nullable ServingNode servingOrNull() {
    return serving;
  }

  /// Returns the audit log, which also records refusals from before the node serves.
  public AuditLog audit() {
    return audit;
  }

  public String waitingFor() {
    return waitingFor;
  }

  public long uptimeMs() {
    return (System.nanoTime() - startedAtNanos) / 1_000_000;
  }
}
