package io.ringhold.server.raft;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;

/// Makes the Raft connection to a node anew when that node answers again after a silence.
///
/// TCP repeats what was sent into a cut network at longer and longer intervals, so the old
/// connection stays silent for up to as long again as the cut has lasted. In the same way gRPC
/// waits longer and longer before it tries again to reach a node that is down.
///
/// A node is silent only if it answers neither on its gRPC port nor in Raft. Under overload the
/// gRPC port is late first, and a new Raft connection would only add to the load.
final class ReturningPeers {
  private static final Logger LOG = System.getLogger(ReturningPeers.class.getName());

  /// Nodes are asked each second. One lost answer is no silence, two are.
  static final Duration SILENCE_MAX = Duration.ofMillis(2_500);

  private final Consumer<String> renewConnection;
  private final LongSupplier nanos;
  private final long startedAtNanos;
  private final Map<String, Long> heardAtNanos = new HashMap<>();

  ReturningPeers(RaftServer server) {
    this(peerId -> Connections.renew(server, peerId), System::nanoTime);
  }

  /// @param renewConnection given a peer id
  ReturningPeers(Consumer<String> renewConnection, LongSupplier nanos) {
    this.renewConnection = renewConnection;
    this.nanos = nanos;
    this.startedAtNanos = nanos.getAsLong();
  }

  /// The peer has just answered.
  void heard(String peerId) {
    heard(peerId, 0);
  }

  /// The peer answered `agoMs` ago.
  synchronized void heard(String peerId, long agoMs) {
    long answered = nanos.getAsLong() - TimeUnit.MILLISECONDS.toNanos(agoMs);
    // One that was down when this node started has been silent since then.
    long before = heardAtNanos.getOrDefault(peerId, startedAtNanos);
    heardAtNanos.put(peerId, Math.max(before, answered));
    if (answered - before > SILENCE_MAX.toNanos()) {
      LOG.log(
          Level.INFO,
          "peer={0} answers after {1,number,#} ms of silence: making a new connection",
          ShardGroup.nodeOf(peerId),
          (answered - before) / 1_000_000);
      renewConnection.accept(peerId);
    }
  }
}
