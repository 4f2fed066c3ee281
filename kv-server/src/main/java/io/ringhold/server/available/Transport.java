package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.cluster.AvailablePlans;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The way to other nodes.
public interface Transport {
  /// Does not block. Ends within a few seconds, with the replies to the first of the asks, or with
  /// an error.
  CompletableFuture<List<Reply>> send(String storeId, List<Ask> asks, List<Gossip.Message> gossip);

  /// Tells the meta group, if it can be reached; see [AvailablePlans#reported]. Blocks.
  void report(long lostThrough, List<AvailablePlans.Settled> settled);
}
