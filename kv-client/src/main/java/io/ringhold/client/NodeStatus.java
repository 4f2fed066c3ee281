package io.ringhold.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// The status that a node reports of itself and its replicas.
///
/// @param storeId the identity of the node's disk
/// @param notReadyReason why the node is not ready; empty when it is
/// @param epoch the newest cluster epoch that the node knows
/// @param copies the replicas that are being copied to this node
/// @param gossip `ALIVE`, `SUSPECT` or `DOWN` for each node; empty while the cluster has no
///   AVAILABLE keyspace
/// @param hintBytes the size of the writes that it keeps for replicas that have missed them
/// @param storage null if the node has not opened its storage yet, or runs an older version
public record NodeStatus(
    String cluster,
    String node,
    String storeId,
    String version,
    boolean ready,
    String notReadyReason,
    long uptimeMillis,
    long diskFreeBytes,
    long diskTotalBytes,
    List<Replica> replicas,
    long epoch,
    String zone,
    List<Copy> copies,
    Map<String, String> gossip,
    List<AvailableReplica> available,
    long hintBytes,
    @Nullable Storage storage) {
  /// Creates the status of a node that does not report on its storage.
  ///
  /// @deprecated use the constructor with all components
  @Deprecated
  public NodeStatus(
      String cluster,
      String node,
      String storeId,
      String version,
      boolean ready,
      String notReadyReason,
      long uptimeMillis,
      long diskFreeBytes,
      long diskTotalBytes,
      List<Replica> replicas,
      long epoch,
      String zone,
      List<Copy> copies,
      Map<String, String> gossip,
      List<AvailableReplica> available,
      long hintBytes) {
    this(
        cluster,
        node,
        storeId,
        version,
        ready,
        notReadyReason,
        uptimeMillis,
        diskFreeBytes,
        diskTotalBytes,
        replicas,
        epoch,
        zone,
        copies,
        gossip,
        available,
        hintBytes,
        null);
  }

  /// Creates the status of a node without AVAILABLE keyspaces.
  ///
  /// @deprecated use the constructor with all components
  @Deprecated
  public NodeStatus(
      String cluster,
      String node,
      String storeId,
      String version,
      boolean ready,
      String notReadyReason,
      long uptimeMillis,
      long diskFreeBytes,
      long diskTotalBytes,
      List<Replica> replicas,
      long epoch,
      String zone,
      List<Copy> copies) {
    this(
        cluster,
        node,
        storeId,
        version,
        ready,
        notReadyReason,
        uptimeMillis,
        diskFreeBytes,
        diskTotalBytes,
        replicas,
        epoch,
        zone,
        copies,
        Map.of(),
        List.of(),
        0,
        null);
  }

  /// What the storage engine of a node has done since the node started.
  ///
  /// @param cacheMisses the data blocks that reads did not find in the block cache
  /// @param diskWaits the reads for requests that waited for the disk
  /// @param diskWaitTime the total time of those reads
  /// @param flushedBytes the size of the files that flushes wrote
  /// @param compactedBytes the size of the files that compactions wrote
  public record Storage(
      long cacheHits,
      long cacheMisses,
      long diskWaits,
      Duration diskWaitTime,
      long flushedBytes,
      long compactedBytes) {
    /// Returns the flushed plus compacted bytes per flushed byte; empty before the first flush.
    public OptionalDouble writeAmplification() {
      return flushedBytes == 0
          ? OptionalDouble.empty()
          : OptionalDouble.of((double) (flushedBytes + compactedBytes) / flushedBytes);
    }
  }

  /// An open replica of a shard of an AVAILABLE keyspace.
  ///
  /// @param digest equal on replicas that hold the same writes
  /// @param staleness since it last completed a comparison with all other replicas, or was opened
  public record AvailableReplica(String keyspace, int shard, long digest, Duration staleness) {}

  public enum Role {
    UNKNOWN,
    LEADER,
    FOLLOWER,
    CANDIDATE,
    /// This replica is closed, while the node goes on serving its other replicas.
    QUARANTINED
  }

  /// The status of this node's replica of one shard.
  ///
  /// @param shard [ClusterState#META] for the meta group
  /// @param leader the node that leads the shard, as far as this replica knows; empty if it knows
  ///   none
  /// @param flushedIndex the log index up to which the state is in tables on disk; only later log
  ///   entries are still needed
  /// @param problem what is wrong with the replica; empty if nothing is
  /// @param peers the progress of each follower, if this replica leads
  /// @param voters who votes in the shard's group, as far as this replica knows: node@storeId
  public record Replica(
      int shard,
      Role role,
      long term,
      String leader,
      long committedIndex,
      long appliedIndex,
      long flushedIndex,
      long lastSequence,
      long logBytes,
      long tableBytes,
      int tables,
      long memtableBytes,
      String problem,
      List<Peer> peers,
      List<String> voters) {
    /// Whether this is a replica of the meta group, which holds no keys.
    public boolean isMeta() {
      return shard == ClusterState.META;
    }
  }

  /// A replica that is being copied to this node.
  ///
  /// @param bytesReused the size of the tables that the node already had, and did not fetch
  /// @param failure why the last attempt failed; empty if none did
  public record Copy(
      int shard, String source, long bytesDone, long bytesTotal, long bytesReused, String failure) {
    /// Creates the status of a replica copy with an empty `failure`.
    public Copy(int shard, String source, long bytesDone, long bytesTotal, long bytesReused) {
      this(shard, source, bytesDone, bytesTotal, bytesReused, "");
    }
  }

  /// The replication progress of a follower.
  ///
  /// @param matchIndex the last log index that the follower is known to hold
  public record Peer(String node, long matchIndex, long lastResponseMillis) {}
}
