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
  /// A prompt follower this near can take over at once.
  public static final long NEAR = 64;

  private final int shard;
  private final RaftGroupId groupId;
  private final String node;
  private final String peerId;
  private final long promptMs;
  private final Supplier<@Nullable String> problem;
  private volatile RaftServer.@Nullable Division division;

  /// Every request asks for them.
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

  /// Null until the group is opened, and still there when the replica has stopped.
  public RaftServer.@Nullable Division divisionOrNull() {
    return division;
  }

  /// Why the replica has stopped for good; null while it serves, or is being opened.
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

  /// Peer ids of those that vote, as far as this replica knows; none when it is closed.
  public List<String> voters() {
    RaftServer.Division group = divisionIfOpen();
    return group == null ? List.of() : RaftVoters.peerIds(group.getRaftConf());
  }

  /// The store ids of [#voters]. The list is built only when the voters have changed.
  public List<String> voterStoreIds() {
    RaftServer.Division group = divisionIfOpen();
    return group == null ? List.of() : voters(group.getRaftConf()).storeIds();
  }

  /// The old and the new voters with their addresses; none when it is closed.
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

  /// None unless it leads.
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

  /// Whether it is a follower that knows no leader, or has not heard it for so long.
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

  /// Of its log, or of its state while the log is empty.
  public static @Nullable TermIndex lastEntry(RaftServer.Division division) {
    TermIndex logged = division.getRaftLog().getLastEntryTermIndex();
    return logged == null ? division.getStateMachine().getLastAppliedTermIndex() : logged;
  }

  /// Only for a leader that a majority has just confirmed.
  public GroupReport report(OptionalLong bytes) {
    try {
      RaftServer.Division division = division();
      // In this order: a configuration that was not committed may be replaced by others' entries
      // when this node is deposed, and would look committed by their index.
      long committed = division.getRaftLog().getLastCommittedIndex();
      RaftConfiguration conf = division.getRaftConf();
      // Entries can be so large that a follower within a few of them needs a copy of the shard.
      long logStart = division.getRaftLog().getStartIndex();
      List<String> inReach =
          ReplicaReport.PeerProgress.of(division.getInfo()).stream()
              .filter(peer ->
                  peer.lastResponseMs() <= promptMs && committed - peer.matchIndex() <= NEAR)
              .filter(peer -> peer.matchIndex() + 1 >= logStart)
              .map(ReplicaReport.PeerProgress::peerId)
              .toList();
      return new GroupReport.Confirmed(
          RaftVoters.peerIds(conf),
          RaftVoters.isJoint(conf) || conf.getLogEntryIndex() > committed,
          inReach,
          bytes);
    } catch (IOException e) {
      return new GroupReport.Unconfirmed(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public boolean stillLeads(long term) {
    RaftServer.Division group = divisionIfOpen();
    return group != null && group.getInfo().isLeader() && group.getInfo().getCurrentTerm() == term;
  }

  /// The newest Raft term that this replica has voted in or heard of. It says so to leaders that
  /// want proof that nobody has followed them: -1 when it is closed, or does not know yet.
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

  /// This replica's own Raft group, never that of one that was opened in its place. Does not block,
  /// as asking the server does while it opens any group.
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

  /// While it is opened it knows no leader yet: whoever asks for that waits a moment, and is not
  /// refused.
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
