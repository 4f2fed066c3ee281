package io.ringhold.backup;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A shard's checkpoint that a node keeps for a backup as long as the `OpenBackup` RPC is open.
record HeldCheckpoint(
    String node,
    String address,
    ShardCheckpoint checkpoint,
    Iterator<OpenBackupResponse> call,
    Context.CancellableContext scope) {

  /// Opens a checkpoint on a replica of the shard. It tries the previous backup's replica first,
  /// because replicas share no tables, and of the others it tries the preferred leader last. With
  /// `digestsAll`, its digest will cover all keys, and not only those written since `previous`.
  ///
  /// @param failed the replicas to try last of all, as the number of the shard and the node
  static HeldCheckpoint open(
      AdminRpcClient nodes,
      ClusterResponse cluster,
      ShardArc arc,
      Manifest previous,
      boolean digestsAll,
      Set<Map.Entry<Integer, String>> failed)
      throws IOException {
    var request =
        OpenBackupRequest.newBuilder()
            .setClusterId(cluster.getClusterId())
            .setArc(arc)
            .setDigestOnRequest(true)
            .build();
    var failure = new IOException("shard %d has just been split off".formatted(arc.getShard()));
    for (String node : candidates(cluster, arc, previous, failed)) {
      String address =
          cluster.getMembersList().reversed().stream()
              .filter(member -> member.getNode().equals(node))
              .findFirst()
              .orElseThrow()
              .getGrpcAddress();
      Context.CancellableContext scope = Context.current().withCancellation();
      Context before = scope.attach();
      try {
        var call = nodes.at(address).openBackup(request);
        ShardCheckpoint sent = call.next().getCheckpoint();
        var checkpoint =
            sent.toBuilder()
                .setDigestAfterVersion(digestsAll ? 0 : digested(sent, previous))
                .build();
        return new HeldCheckpoint(node, address, checkpoint, call, scope);
      } catch (StatusRuntimeException e) {
        failure = AdminRpcClient.failure(address, e);
      } finally {
        scope.detach(before);
      }
    }
    throw failure;
  }

  static List<String> candidates(
      ClusterResponse cluster,
      ShardArc arc,
      Manifest previous,
      Set<Map.Entry<Integer, String>> failed) {
    if (arc.getShard() >= cluster.getShardsCount()) {
      return List.of();
    }
    List<String> used =
        IntStream.range(0, previous.getSourcesCount())
            .filter(i -> covers(previous.getCheckpoints(i), arc))
            .mapToObj(previous::getSources)
            .toList();
    return cluster.getShards(arc.getShard()).getNodesList().reversed().stream()
        .sorted(
            Comparator.comparing((String node) -> failed.contains(Map.entry(arc.getShard(), node)))
                .thenComparing(node -> !used.contains(node)))
        .toList();
  }

  /// Returns the version after which writes need a new digest, as earlier backups' digests cover
  /// the rest. It is 0 if `next` shares no table with `previous`, as everything is read anyway.
  static long digested(ShardCheckpoint next, Manifest previous) {
    return previous.getCheckpointsList().stream()
        .filter(old -> next.getDigestOnRequest() && covers(old, next.getArc()))
        .filter(old -> !Collections.disjoint(tables(old), tables(next)))
        .mapToLong(old -> Math.min(old.getVersion(), next.getVersion()))
        .findFirst()
        .orElse(0);
  }

  /// Whether an earlier checkpoint is of this shard, or of the shard that it was split off from.
  private static boolean covers(ShardCheckpoint old, ShardArc arc) {
    return ChangeLogCoverage.arc(old.getArc()).covers(ChangeLogCoverage.arc(arc));
  }

  private static Set<String> tables(ShardCheckpoint checkpoint) {
    return checkpoint.getFilesList().stream()
        .map(ShardCheckpoint.File::getTable)
        .filter(table -> !table.isEmpty())
        .map(ObjectNames::tableId)
        .collect(Collectors.toSet());
  }

  /// Ends the call, so that the node can delete the tables that only this checkpoint has.
  void release() {
    scope.close();
  }

  int shard() {
    return checkpoint.getArc().getShard();
  }
}
