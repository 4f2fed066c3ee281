package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.RaftConnections;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;

/// Replaces the Raft connection to a node when that node responds again after an outage.
///
/// TCP repeats what was sent into a cut network at longer and longer intervals, so the old
/// connection stays silent for up to as long again as the cut has lasted. In the same way gRPC
/// waits longer and longer before it tries again to reach a node that is down.
///
/// A busy node may answer an RPC too late while Raft still works. So a peer that keeps answering
/// this node's log entries and heartbeats does not count as silent.
public final class PeerReconnector {
  private static final Logger LOG = System.getLogger(PeerReconnector.class.getName());

  private final long silenceNanosMax;
  private final Consumer<String> renewConnection;
  private final LongSupplier nanos;
  private final long startedAtNanos;
  private final Map<String, Long> heardAtNanos = new ConcurrentHashMap<>();

  public PeerReconnector(RaftServer server, Timing timing) {
    this(peerId -> RaftConnections.renew(server, peerId), timing, System::nanoTime);
  }

  PeerReconnector(Consumer<String> renewConnection, Timing timing, LongSupplier nanos) {
    this.silenceNanosMax = timing.peerSilence().toNanos();
    this.renewConnection = renewConnection;
    this.nanos = nanos;
    this.startedAtNanos = nanos.getAsLong();
  }

  /// Notes that a follower answered a Raft RPC `agoMs` ago, unless that ends an outage. [#heard]
  /// must then still reconnect, as heartbeats and entries use separate connections.
  void followed(String peerId, long agoMs) {
    long answered = nanos.getAsLong() - Duration.ofMillis(agoMs).toNanos();
    heardAtNanos.computeIfPresent(
        peerId, (_, last) -> answered - last > silenceNanosMax ? last : Math.max(last, answered));
  }

  /// Whether a peer has never answered, or not for so long that its connection will be replaced.
  boolean isSilent(String peerId) {
    Long last = heardAtNanos.get(peerId);
    return last == null || nanos.getAsLong() - last > silenceNanosMax;
  }

  /// Notes that a peer has answered a clock RPC. After a long silence, renews the Raft connection.
  public void heard(String peerId) {
    long now = nanos.getAsLong();
    Long last = heardAtNanos.put(peerId, now);
    // A peer that was down when this node started has been silent since then.
    long before = last == null ? startedAtNanos : last;
    if (now - before > silenceNanosMax) {
      // The gap need not be a silence: a node is asked only while it shares a shard with this one.
      LOG.log(Level.DEBUG, "peer={0} gets a new connection", ShardGroup.nodeOf(peerId));
      renewConnection.accept(peerId);
    }
  }
}
