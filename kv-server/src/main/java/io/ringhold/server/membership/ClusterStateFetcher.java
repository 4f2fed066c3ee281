package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.time.Deadline;
import java.util.List;

/// Fetches the newest cluster document from the leader of the meta group into the [ClusterView].
public record ClusterStateFetcher(MetaGroup meta, ClusterView view, ControlPlaneClient peerCalls) {
  /// Updates this node's cluster document from the meta leader. Returns false if none answered.
  public boolean fetch(Deadline deadline) throws InterruptedException {
    if (meta.isLedHere()) {
      return meta.confirmed(deadline) instanceof MetaGroup.Result.Done;
    }
    ClusterState state = view.state();
    String leader = meta.leader();
    List<String> voters =
        leader == null
            ? state.metaVoters()
            : state.node(leader).map(Member::storeId).map(List::of).orElse(state.metaVoters());
    for (String store : voters) {
      Member at = state.member(store).orElse(null);
      if (at != null && peerCalls.group(at, ClusterState.META) instanceof GroupReport.Confirmed) {

        peerCalls.newerState(at, state.epoch()).ifPresent(view::offer);
        return true;
      }
    }
    return false;
  }
}
