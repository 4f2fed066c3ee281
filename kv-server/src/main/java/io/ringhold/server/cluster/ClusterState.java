package io.ringhold.server.cluster;

import io.ringhold.ring.Node;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cluster document: members, shard placement, keyspaces, users and moves, in the meta group.
///
/// @param recoveredFrom the ids that the cluster had before each of its recoveries, oldest first
/// @param epoch counts every change of the document, from 1
/// @param featureLevel the level that every member's build supports; features above it stay off
/// @param replication how many replicas each shard should have, given enough nodes
/// @param placement the disks that hold each shard (the index is the shard); the first one is
///   preferred as its leader
/// @param sharding which keys belong to which shard
/// @param metaVoters the disks that hold the meta group
/// @param split the split in progress, if there is one
/// @param nextId the id that the next move or keyspace gets
public record ClusterState(
    String cluster,
    String clusterId,
    List<String> recoveredFrom,
    long epoch,
    int featureLevel,
    int replication,
    List<Member> members,
    List<List<String>> placement,
    Sharding sharding,
    List<String> metaVoters,
    List<Keyspace> keyspaces,
    AccessPolicy access,
    MoveQueue moves,
    @Nullable Split split,
    long nextId) {
  /// The shard number that stands for the meta group.
  public static final int META = -1;

  public ClusterState {
    recoveredFrom = List.copyOf(recoveredFrom);
    members = List.copyOf(members);
    placement = placement.stream().map(List::copyOf).toList();
    metaVoters = List.copyOf(metaVoters);
    keyspaces = List.copyOf(keyspaces);
  }

  public boolean allows(Feature feature) {
    return feature.isOnAt(featureLevel);
  }

  public int shards() {
    return placement.size();
  }

  /// Returns the store ids of the disks that the placement gives a shard, or the meta group for -1.
  public List<String> storesOf(int shard) {
    return shard == META ? metaVoters : placement.get(shard);
  }

  /// Whether the shard is placed on this disk. False if the shard is not in this state yet: a split
  /// creates the replicas of a new shard before it records that shard here.
  public boolean isPlaced(int shard, String storeId) {
    return shard < shards() && storesOf(shard).contains(storeId);
  }

  public Optional<Member> store(String storeId) {
    return members.stream().filter(member -> member.storeId().equals(storeId)).findFirst();
  }

  /// Returns the member with this disk, unless the disk was removed or still waits to be admitted.
  public Optional<Member> member(String storeId) {
    return store(storeId).filter(Member::belongs);
  }

  public boolean has(String storeId, Member.State state) {
    return store(storeId).filter(member -> member.state() == state).isPresent();
  }

  /// Returns the member with this node name, ignoring removed disks and those not admitted yet.
  public Optional<Member> node(String name) {
    return belonging().filter(member -> member.name().equals(name)).findFirst();
  }

  public Stream<Member> belonging() {
    return members.stream().filter(Member::belongs);
  }

  /// Names of the nodes that hold a shard; a disk that was removed still counts under its node's
  /// name until its replica has been moved.
  public List<String> nodesOf(int shard) {
    return storesOf(shard).stream().map(this::nameOf).toList();
  }

  public String nameOf(String storeId) {
    return store(storeId).map(Member::name).orElse(storeId);
  }

  /// Returns all shards that a disk holds, including the meta group.
  public List<Integer> shardsOf(String storeId) {
    return IntStream.range(META, shards()).filter(at -> isPlaced(at, storeId)).boxed().toList();
  }

  public Optional<Keyspace> keyspace(String name) {
    for (Keyspace keyspace : keyspaces) { // every request asks
      if (keyspace.name().equals(name) && !keyspace.dropped()) {
        return Optional.of(keyspace);
      }
    }
    return Optional.empty();
  }

  /// Returns the members that replicas may be placed on.
  public List<Member> active() {
    return members.stream().filter(Member::takesReplicas).toList();
  }

  /// Returns the [#active] members for the planners, which name them by their store ids.
  List<Node> activeDisks() {
    return active().stream().map(Member::asDisk).toList();
  }

  /// Returns the replication factor, limited to the number of members that can take replicas.
  int replicasWanted() {
    return Math.min(replication, active().size());
  }

  /// Caps the replica count that health checks expect at the number of nodes that the cluster has
  /// ever had. So a one-node cluster can be healthy, but one that has lost needed nodes cannot.
  int askedFor(int replicas) {
    return (int) Math.min(replicas, members.stream().map(Member::name).distinct().count());
  }

  ClusterState withMembers(List<Member> next) {
    return next(draft -> draft.members = next);
  }

  ClusterState with(Member changed) {
    return withMembers(
        members.stream()
            .map(member -> member.storeId().equals(changed.storeId()) ? changed : member)
            .toList());
  }

  ClusterState withReplication(int next) {
    return next(draft -> draft.replication = next);
  }

  ClusterState withMoves(MoveQueue next) {
    return next(draft -> draft.moves = next);
  }

  /// Returns the next document, with these moves queued behind the open ones.
  ///
  /// @param more the new moves, numbered from [#nextId]
  ClusterState withPlanned(List<Move> more) {
    List<Move> open = new ArrayList<>(moves.open());
    open.addAll(more);
    return next(draft -> {
      draft.moves = moves.withOpen(open);
      draft.nextId = nextId + more.size();
    });
  }

  ClusterState withStoresOf(int shard, List<String> stores) {
    if (shard == META) {
      return next(draft -> draft.metaVoters = stores);
    }
    List<List<String>> next = new ArrayList<>(placement);
    next.set(shard, stores);
    return next(draft -> draft.placement = next);
  }

  /// Returns the next document, in which one of the shard's disks comes first, and so should lead.
  ClusterState withPreferredLeader(int shard, String storeId) {
    return withStoresOf(
        shard, Stream.concat(Stream.of(storeId), storesOf(shard).stream()).distinct().toList());
  }

  ClusterState withShards(List<List<String>> nextPlacement, Sharding nextSharding) {
    return next(draft -> {
      draft.placement = nextPlacement;
      draft.sharding = nextSharding;
      draft.split = null;
    });
  }

  boolean isSplitting(int shard) {
    return split != null && split.shard() == shard;
  }

  ClusterState splitting(Split next) {
    return next(draft -> draft.split = next);
  }

  ClusterState withKeyspaces(List<Keyspace> next, long idAfter) {
    return next(draft -> {
      draft.keyspaces = next;
      draft.nextId = idAfter;
    });
  }

  /// Returns this document with other keyspaces, without raising the epoch.
  ClusterState withKeyspacesInPlace(List<Keyspace> next) {
    return next(draft -> {
      draft.keyspaces = next;
      draft.epoch = epoch;
    });
  }

  ClusterState withAccess(AccessPolicy next) {
    return next(draft -> draft.access = next);
  }

  /// Returns the next document, at this feature level. A cluster that leaves level 1, as a new one
  /// does, also switches from the default to the automatic limit of concurrent moves if the level
  /// allows it. Its first document could not contain that limit. Other clusters keep their limit.
  public ClusterState withFeatureLevel(int next) {
    boolean becomesAutomatic =
        featureLevel == Feature.CLUSTER_DOCUMENT.level()
            && next >= Feature.AUTOMATIC_MOVE_LIMIT.level()
            && moves.atOnce() == MoveQueue.NONE.atOnce();
    return next(draft -> {
      draft.featureLevel = next;
      if (becomesAutomatic) {
        draft.moves = moves.limited(MoveQueue.AUTOMATIC, moves.bytesPerSecond());
      }
    });
  }

  /// Sets the epoch to the one after that of `before`, so that several steps count as one change.
  ClusterState asOneChangeOf(ClusterState before) {
    return next(draft -> draft.epoch = before.epoch + 1);
  }

  private ClusterState next(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new ClusterState(
        cluster,
        clusterId,
        recoveredFrom,
        draft.epoch,
        draft.featureLevel,
        draft.replication,
        draft.members,
        draft.placement,
        draft.sharding,
        draft.metaVoters,
        draft.keyspaces,
        draft.access,
        draft.moves,
        draft.split,
        draft.nextId);
  }

  /// A mutable copy of the fields that can change from one document to the next.
  private final class Draft {
    private long epoch = ClusterState.this.epoch + 1;
    private int featureLevel = ClusterState.this.featureLevel;
    private int replication = ClusterState.this.replication;
    private List<Member> members = ClusterState.this.members;
    private List<List<String>> placement = ClusterState.this.placement;
    private Sharding sharding = ClusterState.this.sharding;
    private List<String> metaVoters = ClusterState.this.metaVoters;
    private List<Keyspace> keyspaces = ClusterState.this.keyspaces;
    private AccessPolicy access = ClusterState.this.access;
    private MoveQueue moves = ClusterState.this.moves;
    private @Nullable Split split = ClusterState.this.split;
    private long nextId = ClusterState.this.nextId;
  }
}
