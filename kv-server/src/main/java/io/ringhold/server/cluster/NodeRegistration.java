package io.ringhold.server.cluster;

import java.util.ArrayList;
import java.util.List;

/// Decides how the cluster document changes when a node registers, to join or after a restart.
public final class NodeRegistration {
  private NodeRegistration() {}

  /// Returns the document after a node has registered, or `state` itself if nothing changes.
  ///
  /// A new name is admitted at once: somebody started that node for this cluster, and it holds
  /// nothing until moves are planned. A known name with another disk must wait: its old disk may be
  /// intact.
  public static ClusterDecision introduce(ClusterState state, Member self) {
    if (!ClusterStateCodec.canBeWritten(self)) {
      return ClusterDecision.refused(
          "INVALID_NAME", "node, disk, addresses, zone and version have no tabs and line ends");
    }
    Member known = state.store(self.storeId()).orElse(null);
    if (known != null) {
      return known(state, known, self);
    }
    if (self.featureLevel() < state.featureLevel()) {
      return tooOld(state, self);
    }
    boolean taken = state.node(self.name()).isPresent();
    List<Member> members = new ArrayList<>(state.members());
    members.removeIf(
        other -> other.state() == Member.State.WAITING && other.name().equals(self.name()));
    members.add(self.in(taken ? Member.State.WAITING : Member.State.ACTIVE));
    return new ClusterDecision.Accepted(state.withMembers(members));
  }

  private static ClusterDecision known(ClusterState state, Member known, Member self) {
    if (!known.name().equals(self.name())) {
      return ClusterDecision.refused(
          "DISK_OF_ANOTHER",
          "disk %s belongs to node %s, not to node %s",
          known.storeId(),
          known.name(),
          self.name());
    }
    if (!known.grpcAddress().equals(self.grpcAddress())
        || !known.raftAddress().equals(self.raftAddress())) {
      return ClusterDecision.refused(
          "ADDRESS_CHANGED",
          "the cluster knows node %s as %s/%s, not as %s/%s; an address cannot change, a new disk can join under the new one",
          known.name(),
          known.grpcAddress(),
          known.raftAddress(),
          self.grpcAddress(),
          self.raftAddress());
    }
    if (self.featureLevel() < state.featureLevel()) {
      return tooOld(state, self);
    }
    // The member under whose name this disk waits may have been removed meanwhile.
    boolean letIn = known.state() == Member.State.WAITING && state.node(known.name()).isEmpty();
    Member now = letIn ? known.as(self).in(Member.State.ACTIVE) : known.as(self);
    ClusterState next = now.equals(known) ? state : state.with(now);
    List<Member> members = new ArrayList<>(next.members());
    return new ClusterDecision.Accepted(
        members.removeAll(displacedBy(state, self)) ? next.withMembers(members) : next);
  }

  /// Returns the new disks that await admission at the address of the member `self`. As `self` runs
  /// there again, they do not, so `kv node replace` must not replace the member with one of them.
  public static List<Member> displacedBy(ClusterState state, Member self) {
    return state.members().stream()
        .filter(other ->
            other.state() == Member.State.WAITING
                && other.grpcAddress().equals(self.grpcAddress())
                && state.member(self.storeId()).isPresent())
        .toList();
  }

  private static ClusterDecision tooOld(ClusterState state, Member self) {
    return ClusterDecision.refused(
        "BUILD_TOO_OLD",
        "node %s runs version %s of feature level %d and the cluster is at level %d; start a newer version",
        self.name(),
        self.version(),
        self.featureLevel(),
        state.featureLevel());
  }

  /// Returns the lowest feature level of the members, including removed ones that hold replicas.
  public static int commonFeatureLevel(ClusterState state) {
    return state.members().stream()
        .filter(member -> member.belongs() || !state.shardsOf(member.storeId()).isEmpty())
        .mapToInt(Member::featureLevel)
        .min()
        .orElse(state.featureLevel());
  }
}
