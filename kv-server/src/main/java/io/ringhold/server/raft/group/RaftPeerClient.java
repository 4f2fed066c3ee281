package io.ringhold.server.raft.group;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// The RPCs that replicas send outside Ratis: for terms, read indexes, clocks and fitness to lead.
/// Tests replace it to partition the network.
public interface RaftPeerClient {
  long ANSWER_WITHIN_MS = 1_000;

  /// The current term of each shard at a peer, in the order asked; -1 for a shard that it does not
  /// serve or is still opening, and for all of them when somebody else answers in its place. It
  /// does not block, and fails when the peer is silent for a second.
  ///
  /// @param peerId the node and the disk: only that disk's votes count
  CompletableFuture<long[]> terms(String peerId, int[] shards);

  /// Whether a peer's node is up and has opened the shard. A replica follows its leader before
  /// that.
  default boolean serves(String peerId, int shard) throws InterruptedException {
    try {
      return terms(peerId, new int[] {shard}).get(ANSWER_WITHIN_MS, TimeUnit.MILLISECONDS)[0] >= 0;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    }
  }

  /// Fails when the peer has not opened the shard. By default it tells as little as a node of an
  /// older build.
  default CompletableFuture<ElectionCandidate> candidate(String peerId, int shard) {
    return terms(peerId, new int[] {shard})
        .thenCompose(terms ->
            terms[0] < 0
                ? CompletableFuture.failedFuture(new IOException("the shard is not open there"))
                : CompletableFuture.completedFuture(
                    new ElectionCandidate(peerId, 0, -1, true, false)));
  }

  /// Of those peers that answer promptly.
  default List<ElectionCandidate> candidates(List<String> peerIds, int shard) {
    List<CompletableFuture<Stream<ElectionCandidate>>> answers =
        peerIds.stream()
            .map(peerId ->
                candidate(peerId, shard)
                    .orTimeout(ANSWER_WITHIN_MS / 2, TimeUnit.MILLISECONDS)
                    .handle((candidate, _) -> Stream.ofNullable(candidate)))
            .toList();
    return answers.stream().flatMap(CompletableFuture::join).toList();
  }

  /// A peer's clock, in ms since 1970; empty when its build does not tell it.
  CompletableFuture<OptionalLong> clock(String peerId);

  /// By default a peer tells as little as a node of an older build.
  default CompletableFuture<PeerStatus> status(String peerId) {
    return CompletableFuture.completedFuture(PeerStatus.NOTHING);
  }

  /// A read index of a shard, confirmed by `leaderId` after this call began.
  CompletableFuture<Long> readIndex(String leaderId, int shard);
}
