package io.ringhold.server.boot;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ShardGroup;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Opens the replicas of a starting node side by side, in the background.
final class ShardOpener implements AutoCloseable {
  /// How many replicas open at once. Each checks a whole log segment, which takes memory and CPU.
  private static final int THREADS = 4;

  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, Thread.ofPlatform().name("shard-opener-", 0).factory());
  private final Map<Integer, Future<?>> openings = new LinkedHashMap<>();

  ShardOpener(RaftNode raft, List<ShardGroup> held) {
    for (ShardGroup group : held) {
      openings.put(group.shard(), raft.local(group).start(group, threads));
    }
    threads.shutdown();
  }

  /// Whether the node must open all its replicas before it serves. It must if any shard has fewer
  /// than three replicas, as such a shard checks the clock against the voters of other groups.
  static boolean needsAllOpen(ClusterState state) {
    return IntStream.range(0, state.shards()).anyMatch(shard -> state.nodesOf(shard).size() < 3);
  }

  /// Blocks until each replica is open or quarantined, and names the awaited shard in the status.
  void await(NodeHolder holder) throws IOException, InterruptedException {
    for (var opening : openings.entrySet()) {
      holder.starting("the node opens shard " + opening.getKey());
      try {
        opening.getValue().get();
      } catch (ExecutionException e) {
        throw new IOException("opening shard " + opening.getKey(), e.getCause());
      }
    }
  }

  /// Waits for the openings that have begun, because the Raft server and the engine close next.
  @Override
  public void close() {
    var _ = threads.shutdownNow();
    threads.close();
  }
}
