package io.ringhold.server.time;

import java.time.Duration;

/// A node's timeouts and polling intervals. They depend on each other, so one factor scales them
/// all. No guarantee about data rests on them: shorter ones only make a node react sooner.
///
/// Deadlines of calls are not here. They depend on the speed of the machine, and nobody waits for
/// them while calls are answered.
///
/// @param scale 1 in production, less in tests
public record Timing(double scale) {
  public static final Timing PRODUCTION = new Timing(1);
  private static final double SCALE_MIN = 0.05;

  public Timing {
    if (!(scale >= SCALE_MIN && scale <= 1)) {
      throw new IllegalArgumentException(
          "ringhold.timeout-scale is %s; %s to 1 are possible".formatted(scale, SCALE_MIN));
    }
  }

  /// The shortest time without hearing a leader after which a follower begins an election; the
  /// longest is [#electionMax]. A leader sends two heartbeats in this time.
  public Duration electionMin() {
    return millis(1_000);
  }

  public Duration electionMax() {
    return millis(2_000);
  }

  /// The shortest election timeout of a replica that has just been opened.
  public Duration firstElectionMin() {
    return millis(300);
  }

  public Duration firstElectionMax() {
    return millis(1_500);
  }

  /// How long a replica that is unfit to lead leaves elections to better candidates.
  public Duration yielding() {
    return millis(4_000);
  }

  /// How recently a follower must have answered its leader to count as able to take over at once.
  public Duration prompt() {
    return millis(1_500);
  }

  /// How long a leader may go without hearing from a majority before it is forced to step down.
  public Duration majoritySilence() {
    return millis(3_000);
  }

  /// How long a leader may refuse writes while it waits for a follower to take over.
  public Duration handover() {
    return millis(3_000);
  }

  /// How long a follower may be silent, although its node answers, before it gets a new connection.
  public Duration followerSilence() {
    return millis(10_000);
  }

  /// How often a node asks the other voters of its Raft groups for their clock readings.
  public Duration peerPeriod() {
    return millis(1_000);
  }

  /// If a peer answers again after being silent for this long, which means two missed answers in a
  /// row, the Raft connection to it is replaced.
  public Duration peerSilence() {
    return millis(2_500);
  }

  /// How often a node advances a progress mark on its disk, and reports it to peers. They can then
  /// detect a restart from an older copy of the disk.
  public Duration markPeriod() {
    return millis(2_000);
  }

  public Duration watchdogPeriod() {
    return millis(500);
  }

  /// How often a node checks its replicas, and retries what has failed.
  public Duration replicaPeriod() {
    return millis(1_000);
  }

  /// The least time between two transfers of one shard's leadership from this node to the preferred
  /// leader. Also how long into its term a slow leader that still applies entries may keep leading.
  public Duration betweenHandovers() {
    return millis(30_000);
  }

  /// How long after its start a node may decline leaderships because it is still slow.
  public Duration warmUp() {
    return millis(60_000);
  }

  /// How often a node checks the cluster document, and the controller advances replica moves.
  public Duration clusterPeriod() {
    return millis(250);
  }

  /// The interval of slow background tasks, such as retrying a damaged replica, checking shards for
  /// rebuilds and splits, and flushing a memtable after large deletes.
  public Duration repairPeriod() {
    return millis(10_000);
  }

  /// The length of the time windows in which a replica counts requests to measure its load.
  public Duration loadPeriod() {
    return millis(60_000);
  }

  /// How often a node with a full disk tries to free the space of deleted and obsolete data.
  public Duration reclaimPeriod() {
    return millis(5_000);
  }

  public Duration quotaPeriod() {
    return millis(2_000);
  }

  /// How long a node waits for a split to create its replica of a new shard before fetching a copy.
  public Duration missingShard() {
    return millis(30_000);
  }

  /// How long a client may read nothing before it loses its response, if others need the memory.
  public Duration stallUnderPressure() {
    return millis(10_000);
  }

  /// How long a gRPC watch or a streamed HTTP response may go unread before the node ends it.
  public Duration stall() {
    return millis(30_000);
  }

  /// How long a gRPC connection may be idle before a ping. No reply in [#pongWithin] closes it.
  public Duration pingAfter() {
    return millis(20_000);
  }

  public Duration pongWithin() {
    return millis(10_000);
  }

  /// How often the files of certificates and token issuers are read again.
  public Duration reloadPeriod() {
    return millis(5_000);
  }

  private Duration millis(long inProduction) {
    return Duration.ofMillis(Math.round(inProduction * scale));
  }
}
