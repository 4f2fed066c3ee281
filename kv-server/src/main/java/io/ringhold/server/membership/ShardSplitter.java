package io.ringhold.server.membership;

import io.ringhold.server.cluster.BusyLeaderSplitPolicy;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.SizeSplitPolicy;
import io.ringhold.server.cluster.Split;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;

/// Begins the split of a shard that is too large or too busy, and drives each split to its end.
record ShardSplitter(
    MetaGroup meta,
    ControlPlaneClient peerCalls,
    BusyLeaderSplitPolicy busyLeaders,
    WaitReasonLog waits,
    InstantSource clock,
    ClusterController.Seam seam) {
  private static final Logger LOG = System.getLogger(ClusterController.class.getName());

  void splitLargeOrBusy(ClusterState state, List<NextMoveStep.Group> groups)
      throws InterruptedException {
    SizeSplitPolicy sizes = sizes(state, groups);
    IntPredicate isFit =
        at ->
            groups.get(at) instanceof NextMoveStep.Group.Led led
                && led.isWhole()
                && led.voters().stream().allMatch(store -> hasRoom(state, store, sizes, at));
    Optional<ClusterState> large = sizes.split(state, isFit);
    ClusterState next =
        large
            .or(() ->
                busyLeaders.split(state, at -> sizes.bytes().get(at).isPresent() && isFit.test(at)))
            .orElse(null);
    if (next != null && meta.replace(state, next)) {
      int shard = Objects.requireNonNull(next.split()).shard();
      String why =
          large.isPresent()
              ? sizes.why(state, shard)
              : "will be split, because its leader lacks processor time and another node leads nothing";
      LOG.log(Level.INFO, "shard={0} {1}", shard, why);
    }
  }

  private SizeSplitPolicy sizes(ClusterState state, List<NextMoveStep.Group> groups)
      throws InterruptedException {
    SizeSplitPolicy sizes = SizeSplitPolicy.of(groups, seam.shardBytesMax());
    return sizes.dependsOnDisks()
        ? sizes.onDisks(
            ParallelCalls.ask(SizeSplitPolicy.nodesThatCount(state), peerCalls::totalBytes)
                .values())
        : sizes;
  }

  /// Asks the shard's leader to carry out the document's pending split, if any, and then records it
  /// as done. It is safe to repeat, because a shard that is split already reports success.
  void split(ClusterState state) throws InterruptedException {
    Split split = state.split();
    if (split == null) {
      return;
    }
    int shard = split.shard();
    NextMoveStep.Group group = ShardLeaderLookup.of(state, shard, peerCalls);
    String problem = split.obstacle(state, group).orElse(null);
    if (problem == null && group instanceof NextMoveStep.Group.Led led) {
      Member leader = state.store(led.leader()).orElseThrow();
      problem = peerCalls.split(leader, shard, RaftIds.split(state, split));
    }
    if (problem != null) {
      waits.note(nameOf(split), problem);
    } else if (meta.replace(state, split.done(state, clock.millis()))) {
      LOG.log(Level.INFO, "shard={0} split, new shard={1}", shard, split.child(state));
    }
  }

  static String nameOf(Split split) {
    return "split of shard=" + split.shard();
  }

  private boolean hasRoom(ClusterState state, String storeId, SizeSplitPolicy sizes, int shard) {
    return state.member(storeId).map(peerCalls::freeBytes).orElse(0L) >= sizes.roomToSplit(shard);
  }
}
