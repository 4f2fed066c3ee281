package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Queries nodes for the state of their replicas during moves. An unresponsive node is probed in
/// the background until it responds, so that its timeouts do not delay the moves of other nodes.
final class ReplicaStatusProber {
  private record Silence(Replica answer, long sinceNanos) {}

  private record Copy(String store, int shard) {}

  private final ControlPlaneClient peerCalls;
  private final LongSupplier nanos;
  private final Executor executor;
  private final Map<String, Silence> silent = new ConcurrentHashMap<>();
  private final Map<Copy, Long> bytesCopied = new ConcurrentHashMap<>();
  private final Set<String> beingAsked = ConcurrentHashMap.newKeySet();

  ReplicaStatusProber(ControlPlaneClient peerCalls, Executor executor, LongSupplier nanos) {
    this.nanos = nanos;
    this.peerCalls = peerCalls;
    this.executor = executor;
  }

  Replica replica(Member at, int shard, long epoch) {
    Silence last = silent.get(at.storeId());
    if (last == null) {
      return ask(at, shard, epoch);
    }
    probeAsync(at, shard, epoch);
    return last.answer();
  }

  void probeAsync(Member at, int shard, long epoch) {
    if (beingAsked.add(at.storeId())) {
      executor.execute(() -> {
        try {
          var _ = ask(at, shard, epoch);
        } finally {
          beingAsked.remove(at.storeId());
        }
      });
    }
  }

  private Replica ask(Member at, int shard, long epoch) {
    Replica answer = peerCalls.replica(at, shard, epoch);
    if (answer instanceof Replica.Copying(var done, var total) && total > 0) {
      bytesCopied.put(new Copy(at.storeId(), shard), done);
    }
    silent.compute(
        at.storeId(),
        (_, last) ->
            answer instanceof Replica.Unknown
                ? new Silence(answer, last == null ? nanos.getAsLong() : last.sinceNanos())
                : null);
    return answer;
  }

  /// Returns how many bytes of a shard the disk had copied at its last report, or 0 without one.
  long bytesCopied(String store, int shard) {
    return bytesCopied.getOrDefault(new Copy(store, shard), 0L);
  }

  boolean hasLasted(String store, Duration time) {
    return silent.get(store) instanceof Silence(var _, long since)
        && nanos.getAsLong() - since >= time.toNanos();
  }

  /// Forgets which disks did not answer. Call it when probing stops, or they would count as down.
  void forget() {
    silent.clear();
    bytesCopied.clear();
  }

  /// Returns which of these disks did not answer their last query, and stops tracking all others.
  Set<String> among(Set<String> stores) {
    silent.keySet().retainAll(stores);
    return Set.copyOf(silent.keySet());
  }

  Replica replica(ClusterState state, @Nullable String storeId, int shard) {
    if (storeId == null) {
      return new Replica.Absent();
    }
    return state
        .member(storeId)
        .map(at -> replica(at, shard, state.epoch()))
        .orElseGet(() -> new Replica.Unknown("its disk is removed"));
  }
}
