package io.ringhold.backup;

import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.SplitShardRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Splits the target cluster of a restore at the shard boundaries of the backup. Then each shard
/// gets its keys from one saved shard, and is no larger than that.
record ShardPreSplitter(AdminRpcClient nodes, Consumer<String> progress) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// How long to wait for a split, in addition to the request deadline, because it needs elections.
  private static final Duration SPLIT_TIME = Duration.ofMinutes(1);

  void add(List<SavedShard> saved) throws IOException, InterruptedException {
    int done = 0;
    for (SavedShard shard : saved) {
      progress.accept("making shard %d of %d".formatted(++done, saved.size()));
      long began = System.nanoTime();
      while (!nodes.ask(admin -> hasOrOrders(admin, shard.arc().start()))) {
        if (System.nanoTime() - began > SPLIT_TIME.plus(nodes.options.deadline()).toNanos()) {
          throw new IOException("the split of a shard does not end; see: kv health");
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private static boolean hasOrOrders(AdminGrpc.AdminBlockingStub admin, long border) {
    ClusterResponse cluster = admin.cluster(ClusterRequest.getDefaultInstance());
    List<ShardArc> arcs = AdminRpcClient.arcs(admin);
    // The same fraction of the ring is rounded differently by a founding and by a split.
    if (arcs.stream()
        .anyMatch(arc -> Math.abs((arc.getStart() - border) / 0x1p64) < InstallRecord.SHARE_MIN)) {
      return true;
    }
    if (cluster.getSplits() == 0 && arcs.size() == cluster.getShardsCount()) {
      ShardArc divided =
          arcs.stream()
              .filter(arc -> ChangeLogCoverage.arc(arc).contains(border))
              .findFirst()
              .orElseThrow();
      var _ =
          admin.splitShard(
              SplitShardRequest.newBuilder()
                  .setShard(divided.getShard())
                  .setBorder(border)
                  .setEpoch(cluster.getEpoch())
                  .build());
    }
    return false;
  }
}
