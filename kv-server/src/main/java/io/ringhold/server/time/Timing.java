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

  /// A follower that hears no leader begins an election after a time between this and
  /// [#electionMax]. A leader sends two heartbeats in it.
  public Duration electionMin() {
    return millis(1_000);
  }

  public Duration electionMax() {
    return millis(2_000);
  }

  /// For a replica that has just been opened.
  public Duration firstElectionMin() {
    return millis(300);
  }

  public Duration firstElectionMax() {
    return millis(1_500);
  }

  /// So long a replica that could not serve leaves the elections to others.
  public Duration yielding() {
    return millis(4_000);
  }

  /// A follower that has answered within this time is alive, and can take over at once.
  public Duration prompt() {
    return millis(1_500);
  }

  /// A leader whose majority is silent for longer is forced down.
  public Duration majoritySilence() {
    return millis(3_000);
  }

  /// So long a leader may refuse writes for a follower that does not take over.
  public Duration handover() {
    return millis(3_000);
  }

  /// A follower that is silent for longer, though its node answers, gets a new connection.
  public Duration followerSilence() {
    return millis(10_000);
  }

  /// How often a node asks its neighbours for the time.
  public Duration peerPeriod() {
    return millis(1_000);
  }

  /// A neighbour that answers after this silence gets a new connection. One lost answer is no
  /// silence, two are.
  public Duration peerSilence() {
    return millis(2_500);
  }

  /// How often a node adds a mark to its disk, and reports it to its neighbours.
  public Duration markPeriod() {
    return millis(2_000);
  }

  public Duration watchdogPeriod() {
    return millis(500);
  }

  /// How often a node looks after its replicas, and tries again what has failed.
  public Duration replicaPeriod() {
    return millis(1_000);
  }

  /// A leadership that came back from its preferred node is not given to it again sooner. A slow
  /// leader that still commits keeps its shard for as long.
  public Duration betweenHandovers() {
    return millis(30_000);
  }

  /// So long after its start a node may decline leaderships because it is slow.
  public Duration warmUp() {
    return millis(60_000);
  }

  /// How often a node looks at the cluster document, and the controller at its moves.
  public Duration clusterPeriod() {
    return millis(250);
  }

  /// How often damaged replicas are tried again, and shards are checked for rebuilds and splits.
  /// Large deletes are flushed as often.
  public Duration mendPeriod() {
    return millis(10_000);
  }

  /// A replica counts its requests in periods of this length.
  public Duration loadPeriod() {
    return millis(60_000);
  }

  /// How often a node with a full disk frees what holds no live data.
  public Duration reclaimPeriod() {
    return millis(5_000);
  }

  public Duration quotaPeriod() {
    return millis(2_000);
  }

  /// A node that lacks the new shard of a split for so long copies it.
  public Duration missingShard() {
    return millis(30_000);
  }

  /// A client that takes nothing for so long loses its answer when others need the memory.
  public Duration stallUnderPressure() {
    return millis(10_000);
  }

  /// A watcher or an HTTP client that takes nothing for so long is let go.
  public Duration stall() {
    return millis(30_000);
  }

  /// A connection is pinged after this silence, and closed when [#pongWithin] has passed, too.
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
