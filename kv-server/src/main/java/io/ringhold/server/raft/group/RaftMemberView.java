package io.ringhold.server.raft.group;

import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// A replica's local view of its Raft group: leader, voters and term. It sends no RPC and never
/// blocks.
public final class RaftMemberView implements LeadershipView {
  /// A replica that lags by at most this many log entries counts as caught up, and can take over.
  public static final long NEAR = 64;

  private final int shard;
  private final RaftGroupId groupId;
  private final String node;
  private final String peerId;
  private final long promptMs;
  private final Supplier<@Nullable String> problem;
  private volatile RaftServer.@Nullable Division division;

  /// The cached voters of the current configuration, because every request asks for them.
  private volatile @Nullable Voters voters;

  private record Voters(RaftConfiguration conf, List<Set<String>> halves, List<String> storeIds) {}

  public RaftMemberView(
      ShardGroup group, ShardGroup.Member self, Timing timing, Supplier<@Nullable String> problem) {
    this.shard = group.shard();
    this.groupId = RaftGroupId.valueOf(group.id());
    this.node = self.node();
    this.peerId = self.peerId();
    this.promptMs = timing.prompt().toMillis();
    this.problem = problem;
  }

  @Override
  public int shard() {
    return shard;
  }

  public void opened(RaftServer.Division group) {
    division = group;
  }

  /// Returns the Ratis group, or null until it is opened. It is still returned after a close.
  public RaftServer.@Nullable Division divisionOrNull() {
    return division;
  }

  /// Returns why the replica was closed or has failed, or null while it serves or is being opened.
  public @Nullable String problem() {
    return problem.get();
  }

  @Override
  public LeadershipStatus leadership() {
    try {
      RaftServer.Division division = division();
      DivisionInfo info = division.getInfo();
      if (!info.isLeader()) {
        String leader = leader();
        return new LeadershipStatus.NotLeading(
            leader == null
                ? noLeader()
                : new Refusal(
                    Refusal.Reason.NOT_LEADER,
                    "node %s does not lead shard %d, node %s does".formatted(node, shard, leader),
                    leader));
      }
      long term = info.getCurrentTerm();
      if (!info.isLeaderReady()) {
        return new LeadershipStatus.NotLeading(
            Refusal.of(
                Refusal.Reason.NO_LEADER,
                "node %s has just been elected for shard %d and is not ready yet"
                    .formatted(node, shard)));
      }
      return new LeadershipStatus.Claim(
          term,
          division.getRaftLog().getLastCommittedIndex(),
          voters(division.getRaftConf()).halves());
    } catch (IOException _) {
      return new LeadershipStatus.NotLeading(unavailable());
    }
  }

  private Voters voters(RaftConfiguration conf) {
    Voters known = voters;
    if (known == null || !known.conf().equals(conf)) {
      known =
          new Voters(
              conf,
              RaftVoters.halves(conf),
              RaftVoters.peerIds(conf).stream().map(ShardGroup::storeIdOf).toList());
      voters = known;
    }
    return known;
  }

  /// Returns the voters' peer ids as this replica knows them, or an empty list if it is closed.
  public List<String> voters() {
    RaftServer.Division group = divisionIfOpen();
    return group == null ? List.of() : RaftVoters.peerIds(group.getRaftConf());
  }

  /// Returns the voters' store ids, which identify their disks. The list is cached.
  public List<String> voterStoreIds() {
    RaftServer.Division group = divisionIfOpen();
    return group == null ? List.of() : voters(group.getRaftConf()).storeIds();
  }

  /// Returns the old and the new voters with their addresses, or none if the replica is closed.
  public List<ShardGroup.Member> members() {
    try {
      return division().getRaftConf().getAllPeers().stream()
          .map(peer -> {
            String id = peer.getId().toString();
            return new ShardGroup.Member(
                ShardGroup.nodeOf(id), ShardGroup.storeIdOf(id), peer.getAddress());
          })
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /// Returns Ratis' information on each follower, or an empty list unless this replica leads.
  public List<ServerRpcProto> followers() {
    try {
      return division().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    } catch (IOException | RuntimeException _) {
      return List.of(); // closed, now or while we looked
    }
  }

  /// Returns the peer ids of [#followers], which include replicas that have no vote yet.
  public List<String> followerIds() {
    return followers().stream().map(follower -> follower.getId().getId().toStringUtf8()).toList();
  }

  /// Whether this replica is a follower that knows no leader, or has not heard it for `silence`.
  public boolean hearsNoLeader(Duration silence) {
    try {
      return hearsNoLeader(division().getInfo(), silence);
    } catch (IOException | RuntimeException _) {
      return false; // closed, now or while we looked
    }
  }

  public static boolean hearsNoLeader(DivisionInfo info, Duration silence) {
    RoleInfoProto role = info.getRoleInfoProto();
    long silentMs = role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
    return role.hasFollowerInfo() && (info.getLeaderId() == null || silentMs >= silence.toMillis());
  }

  /// Returns the term and index of the log's last entry, or the last applied if the log is empty.
  public static @Nullable TermIndex lastEntry(RaftServer.Division division) {
    TermIndex logged = division.getRaftLog().getLastEntryTermIndex();
    return logged == null ? division.getStateMachine().getLastAppliedTermIndex() : logged;
  }

  /// Reports the group's voters, its caught-up followers, and the shard's size and fence. Call it
  /// only when a majority has just confirmed this leader. Read `fence` before the call, so that the
  /// voters are not older than the fence.
  public GroupReport report(OptionalLong bytes, long fence) {
    try {
      RaftServer.Division division = division();
      // The commit index is read first. If this node is deposed, other entries may replace an
      // uncommitted configuration, which would then look committed by their index.
      long committed = division.getRaftLog().getLastCommittedIndex();
      RaftConfiguration conf = division.getRaftConf();
      // Entries can be so large that a follower within a few of them needs a copy of the shard.
      long logStart = division.getRaftLog().getStartIndex();
      var followers = ReplicaReport.PeerProgress.of(division.getInfo());
      List<String> voters = RaftVoters.peerIds(conf);
      // A follower that is not a voter is being added, possibly by a request that was accepted
      // before the fence was raised. The fence is reported as 0 until that has ended. A node that
      // has just stepped down lists no followers, so it reports 0 too.
      boolean mayAdd =
          followers.stream().anyMatch(peer -> !voters.contains(peer.peerId()))
              || !division.getInfo().isLeader();
      List<String> inReach =
          followers.stream()
              .filter(peer ->
                  peer.lastResponseMs() <= promptMs && committed - peer.matchIndex() <= NEAR)
              .filter(peer -> peer.matchIndex() + 1 >= logStart)
              .map(ReplicaReport.PeerProgress::peerId)
              .toList();
      return new GroupReport.Confirmed(
          voters,
          RaftVoters.isJoint(conf) || conf.getLogEntryIndex() > committed,
          inReach,
          bytes,
          OptionalLong.of(mayAdd ? 0 : fence));
    } catch (IOException e) {
      return new GroupReport.Unconfirmed(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public boolean stillLeads(long term) {
    RaftServer.Division group = divisionIfOpen();
    return group != null && group.getInfo().isLeader() && group.getInfo().getCurrentTerm() == term;
  }

  /// Returns the newest Raft term that this replica knows, or -1 if it is closed or not open yet.
  /// Leaders ask for it to prove that no newer leader exists.
  public long term() {
    RaftServer.Division group = divisionIfOpen();
    return group == null ? -1 : group.getInfo().getCurrentTerm();
  }

  /// The node that leads the shard, as far as this replica knows.
  public @Nullable String leader() {
    String leader = leaderId();
    return leader == null ? null : ShardGroup.nodeOf(leader);
  }

  public @Nullable String leaderId() {
    RaftServer.Division group = divisionIfOpen();
    RaftPeerId leader = group == null ? null : group.getInfo().getLeaderId();
    return leader == null ? null : leader.toString();
  }

  /// Whether another node leads, as far as this replica knows.
  public boolean follows() {
    String leader = leaderId();
    return leader != null && !leader.equals(peerId);
  }

  public String node() {
    return node;
  }

  public String peerId() {
    return peerId;
  }

  /// Returns this replica's own Raft group, never that of a replica that was opened in its place.
  /// It does not block, unlike a lookup in the server while that opens any group.
  public RaftServer.Division division() throws IOException {
    RaftServer.Division opened = divisionIfOpen();
    if (opened == null) {
      throw new IOException(unavailable().message());
    }
    return opened;
  }

  private RaftServer.@Nullable Division divisionIfOpen() {
    RaftServer.Division opened = division;
    return opened == null || problem() != null ? null : opened;
  }

  public RaftGroupId groupId() {
    return groupId;
  }

  /// Returns the refusal for a request while the replica is not open. While it is being opened the
  /// reason is `NO_LEADER`, so that the caller waits a moment and retries.
  public Refusal unavailable() {
    String why = problem();
    return why == null
        ? Refusal.of(
            Refusal.Reason.NO_LEADER,
            "the replica of shard %d on node %s is still being opened; other replicas may serve it"
                .formatted(shard, node))
        : Refusal.of(
            Refusal.Reason.SHARD_UNAVAILABLE,
            "the replica of shard %d on node %s is closed (%s); other replicas may serve it"
                .formatted(shard, node, why));
  }

  public Refusal noLeader() {
    return Refusal.of(
        Refusal.Reason.NO_LEADER,
        "shard %d has no leader that node %s knows of; an election takes a few seconds if a majority of its replicas is up"
            .formatted(shard, node));
  }
}
