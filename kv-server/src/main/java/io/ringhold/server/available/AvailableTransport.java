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

  /// Tells the meta group which replicas this disk has lost, and which changes of replica sets can
  /// end because all replicas have the data. Blocks. See [AvailablePlacement#reported].
  ///
  /// @param lostThrough this disk has lost the replicas that it got in this epoch or earlier
  void report(long lostThrough, List<AvailablePlacement.Settled> settled);
}
