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

  /// Asks a peer for its current term in each shard. A term is -1 if the peer does not serve the
  /// shard or is still opening it, or if another node or disk answers. The call does not block, and
  /// its result fails when the peer is silent for a second.
  ///
  /// @param peerId names the node and the disk, because only that disk's votes count
  CompletableFuture<long[]> terms(String peerId, int[] shards);

  /// Asks a peer whether it has finished opening the shard. False if it does not answer in time.
  default boolean serves(String peerId, int shard) throws InterruptedException {
    try {
      return terms(peerId, new int[] {shard}).get(ANSWER_WITHIN_MS, TimeUnit.MILLISECONDS)[0] >= 0;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    }
  }

  /// Asks a peer for its log position and its fitness to lead. Fails if it has not opened the
  /// shard. The default reports a fit peer with an empty log, as is assumed for an older build.
  default CompletableFuture<ElectionCandidate> candidate(String peerId, int shard) {
    return terms(peerId, new int[] {shard})
        .thenCompose(terms ->
            terms[0] < 0
                ? CompletableFuture.failedFuture(new IOException("the shard is not open there"))
                : CompletableFuture.completedFuture(
                    new ElectionCandidate(peerId, 0, -1, true, false)));
  }

  /// Asks peers for their log position and fitness to lead. Returns the answers given within 0.5 s.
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

  /// Asks for a peer's time, in ms since 1970. The result is empty if its build does not report it.
  CompletableFuture<OptionalLong> clock(String peerId);

  /// Asks a peer for its disk space, and for the log retention and rate limits that it needs.
  default CompletableFuture<PeerStatus> status(String peerId) {
    return CompletableFuture.completedFuture(PeerStatus.NOTHING);
  }

  /// Asks a shard's leader for a read index. It confirms its leadership after this call began.
  CompletableFuture<Long> readIndex(String leaderId, int shard);
}
