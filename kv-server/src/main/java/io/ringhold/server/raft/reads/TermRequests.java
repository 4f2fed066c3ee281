package io.ringhold.server.raft.reads;

import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.time.PeerBatcher;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Asks one peer for its Raft terms, which confirm linearizable reads.
final class TermRequests {
  /// The most concurrent calls to one peer. Without a limit a slow peer gets calls faster than it
  /// answers them, every call times out in its queue, and no read is confirmed.
  static final int CALLS_MAX = 2;

  @SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
  private record Asked(int[] shards, CompletableFuture<long[]> terms) {}

  private final PeerBatcher<Asked> batcher;

  TermRequests(RaftPeerClient peers, String peer) {
    batcher = new PeerBatcher<>(CALLS_MAX, Runnable::run, batch -> send(peers, peer, batch));
  }

  /// Returns the peer's term in each shard, from a call that is sent after this method was called.
  /// A term is -1 if the call failed or the peer does not serve the shard.
  CompletableFuture<long[]> terms(int[] shards) {
    var asked = new Asked(shards, new CompletableFuture<>());
    batcher.add(asked);
    return asked.terms();
  }

  private static CompletableFuture<?> send(RaftPeerClient peers, String peer, List<Asked> batch) {
    int[] shards =
        batch.stream().flatMapToInt(asked -> Arrays.stream(asked.shards())).distinct().toArray();
    return CompletableFuture.completedFuture(shards)
        .thenCompose(_ -> peers.terms(peer, shards))
        .exceptionally(_ -> new long[0])
        .thenAccept(terms -> {
          Map<Integer, Long> byShard = new HashMap<>();
          for (int i = 0; i < Math.min(shards.length, terms.length); i++) {
            byShard.put(shards[i], terms[i]);
          }
          for (Asked asked : batch) {
            asked
                .terms()
                .complete(
                    Arrays.stream(asked.shards())
                        .mapToLong(shard -> byShard.getOrDefault(shard, -1L))
                        .toArray());
          }
        });
  }
}
