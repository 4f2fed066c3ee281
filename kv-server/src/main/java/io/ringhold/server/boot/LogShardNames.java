package io.ringhold.server.boot;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.membership.RaftIds;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rewrites log messages so that they name shards as the `kv` command does. The code knows the meta
/// group as shard -1, and Ratis knows a shard only by the end of its group id.
final class LogShardNames {
  private static final Pattern GROUP = Pattern.compile("@group-([0-9A-F]{12})");

  /// Supplies the cluster document. It is static, as the log filter exists before the node.
  private static volatile @Nullable Supplier<ClusterState> cluster;

  private LogShardNames() {}

  static void takeFrom(Supplier<ClusterState> newest) {
    cluster = newest;
  }

  static String in(String message) {
    Supplier<ClusterState> known = cluster;
    String named =
        known == null ? message : withShard(message, known.get().clusterId(), known.get().shards());
    return RaftIds.namingMeta(named);
  }

  static String withShard(String message, String clusterId, int shards) {
    Matcher group = GROUP.matcher(message);
    if (message.contains("shard=") || !group.find()) {
      return message;
    }
    String end = group.group(1).toLowerCase(Locale.ROOT);
    // The new shard of a split runs before the cluster document counts it.
    return IntStream.rangeClosed(ClusterState.META, shards)
        .filter(shard -> RaftIds.idOf(clusterId, shard).toString().endsWith(end))
        .mapToObj(shard -> "shard=" + shard + " " + message)
        .findFirst()
        .orElse(message);
  }
}
