package io.ringhold.client;

import io.ringhold.api.admin.v1.RecoverResponse;
import java.util.List;

/// The plan or the progress of the recovery from a lost majority. The lists are filled by a dry
/// run, and by a surviving node once the cluster is recovered.
///
/// @param waitingFor what a confirmed recovery waits for; otherwise empty
/// @param lost the nodes whose disks are given up
/// @param transactions the transactions that may be applied in only some of their shards
public record Recovery(
    State state,
    String planId,
    String newClusterId,
    String waitingFor,
    List<String> survivors,
    List<String> lost,
    List<Shard> shards,
    List<String> warnings,
    List<TornTransaction> transactions) {
  public enum State {
    PLANNED,
    CONFIRMED,
    RECOVERED
  }

  /// Which acknowledged writes a shard may lose.
  public enum Loss {
    NOTHING,
    LATER_WRITES,
    EVERYTHING
  }

  /// @param shard -1 for the meta group
  /// @param node the node whose copy is used, or which creates the empty shard
  public record Shard(int shard, Loss loss, String node, long lastIndex, long lastEntryAtMs) {}

  /// @param anchorKey the beginning of one of its keys, read as UTF-8
  public record TornTransaction(String id, String keyspace, String anchorKey) {}

  static Recovery of(RecoverResponse wire) {
    return new Recovery(
        State.valueOf(wire.getState().name()),
        wire.getPlanId(),
        wire.getNewClusterId(),
        wire.getWaitingFor(),
        wire.getSurvivorsList().stream().map(RecoverResponse.Disk::getNode).toList(),
        wire.getLostList().stream().map(RecoverResponse.Disk::getNode).toList(),
        wire.getShardsList().stream()
            .map(one ->
                new Shard(
                    one.getShard(),
                    Loss.valueOf(one.getLoss().name()),
                    one.getNode(),
                    one.getLastIndex(),
                    one.getLastEntryAtMs()))
            .toList(),
        List.copyOf(wire.getWarningsList()),
        wire.getTransactionsList().stream()
            .map(one ->
                new TornTransaction(
                    one.getId(), one.getKeyspace(), one.getAnchorKey().toStringUtf8()))
            .toList());
  }
}
