package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.cluster.AvailablePlacement;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends the replica requests, gossip and progress reports of AVAILABLE keyspaces to other nodes.
public interface AvailableTransport {
  /// Sends requests and gossip to a node without blocking. Within a few seconds the future fails,
  /// or completes with the replies in request order. The last requests may be left unanswered.
  CompletableFuture<List<Reply>> send(
      String storeId, List<AvailableShardRequest> requests, List<Gossip.Message> gossip);

  /// Tells the meta group which replicas this disk has lost, and which changes of replica sets can
  /// end because all replicas have the data. Blocks. See [AvailablePlacement#reported].
  ///
  /// @param lostThrough this disk has lost the replicas that it got in this epoch or earlier
  void report(long lostThrough, List<AvailablePlacement.Settled> settled);
}
