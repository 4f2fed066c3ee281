package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.cluster.AvailablePlacement;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends the replica requests, gossip and progress reports of AVAILABLE keyspaces to other nodes.
public interface AvailableTransport {
  /// Sends requests and gossip to a node without blocking. The future completes within a few
  /// seconds, with the replies to the first requests or with an error.
  CompletableFuture<List<Reply>> send(
      String storeId, List<AvailableShardRequest> requests, List<Gossip.Message> gossip);

  /// Tells the meta group of lost and settled replicas. Blocks. See [AvailablePlacement#reported].
  void report(long lostThrough, List<AvailablePlacement.Settled> settled);
}
