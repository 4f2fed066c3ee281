package io.ringhold.server.raft.reads;

import io.ringhold.server.raft.group.RaftPeerClient;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Batches the requests for one peer's Raft terms, which confirm linearizable reads. At most two
/// RPCs are in flight, and requests that have to wait share the next one.
///
/// Without this limit a slow peer gets calls faster than it answers them. Then every call times out
/// in its queue, and no read is confirmed.
final class TermRequestBatcher {
  static final int CALLS_MAX = 2;

  private final RaftPeerClient peers;
  private final String peer;
  private final Set<Integer> waitingShards = new HashSet<>();
  private CompletableFuture<Map<Integer, Long>> nextAnswer = new CompletableFuture<>();
  private int calls;

  TermRequestBatcher(RaftPeerClient peers, String peer) {
    this.peers = peers;
    this.peer = peer;
  }

  /// The peer's term in each shard, from a call that is sent after this method began; -1 without an
  /// answer.
  CompletableFuture<long[]> terms(int[] shards) {
    CompletableFuture<Map<Integer, Long>> answer;
    synchronized (this) {
      Arrays.stream(shards).forEach(waitingShards::add);
      answer = nextAnswer;
    }
    send();
    return answer.thenApply(terms ->
        Arrays.stream(shards).mapToLong(shard -> terms.getOrDefault(shard, -1L)).toArray());
  }

  private void send() {
    int[] shards;
    CompletableFuture<Map<Integer, Long>> answer;
    synchronized (this) {
      if (calls == CALLS_MAX || waitingShards.isEmpty()) {
        return;
      }
      calls++;
      shards = waitingShards.stream().mapToInt(shard -> shard).toArray();
      waitingShards.clear();
      answer = nextAnswer;
      nextAnswer = new CompletableFuture<>();
    }
    var _ =
        call(shards)
            .whenComplete((terms, failure) -> {
              synchronized (this) {
                calls--;
              }
              Map<Integer, Long> byShard = new HashMap<>();
              for (int i = 0; failure == null && i < Math.min(shards.length, terms.length); i++) {
                byShard.put(shards[i], terms[i]);
              }
              answer.complete(byShard);
              send();
            });
  }

  private CompletableFuture<long[]> call(int[] shards) {
    try {
      return peers.terms(peer, shards);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
