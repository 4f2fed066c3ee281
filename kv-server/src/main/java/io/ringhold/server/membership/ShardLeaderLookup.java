package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.ShardGroup;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;

/// Finds a shard's leader by asking its replicas; only a leader that a majority confirms counts.
public final class ShardLeaderLookup {
  private ShardLeaderLookup() {}

  /// Returns the state of a shard's Raft group, by asking the disks that hold the shard.
  public static Group of(ClusterState state, int shard, ControlPlaneClient peerCalls) {
    return among(state.storesOf(shard), state, shard, peerCalls);
  }

  /// Asks these disks in parallel, as each silent one would otherwise cost a whole timeout. Returns
  /// the first report of a leader that a majority confirms, or `Unknown` if there is none.
  static Group among(
      List<String> stores, ClusterState state, int shard, ControlPlaneClient peerCalls) {
    var answers = new ExecutorCompletionService<Group>(Thread::startVirtualThread);
    List<Future<Group>> asked =
        stores.stream()
            .flatMap(store -> state.member(store).stream())
            .map(at -> answers.submit(() -> reportedBy(at, peerCalls.group(at, shard))))
            .toList();
    try {
      for (int left = asked.size(); left > 0; left--) {
        if (answers.take().get() instanceof Group.Led led) {
          return led;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new Group.Unknown("the search for the leader was interrupted");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    return asked.isEmpty()
        ? new Group.Unknown("shard %d has no leader that could be reached".formatted(shard))
        : asked.getLast().resultNow();
  }

  static Group reportedBy(Member at, GroupReport report) {
    return switch (report) {
      case GroupReport.Unconfirmed(var reason) -> new Group.Unknown(reason);
      case GroupReport.Confirmed(var voters, var changing, var inReach, var bytes, var fence) ->
          new Group.Led(
              at.storeId(),
              voters.stream().map(ShardGroup::storeIdOf).toList(),
              changing,
              inReach.stream().map(ShardGroup::storeIdOf).toList(),
              bytes,
              fence);
    };
  }
}
