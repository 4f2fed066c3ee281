package io.ringhold.server.raft.ratis;

import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.raft.group.RaftMemberView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Stores and enforces the log position that a newly added replica must reach before it may vote.
///
/// A replica can miss the entry that makes it a voter, while the replicas that have that entry need
/// its vote. Raft lets it vote, but Ratis 3.3.0 waits for a leader, who then never comes.
///
/// Not every copy may vote, though. Its disk may have been a voter before, and the copy may be
/// older than entries that the disk confirmed then. So the replica stores the position of the
/// newest voters of the leader that begins to add it. These voters do not include it, so all that
/// was committed with its help lies before them. No leader adds a replica that has not reached this
/// position. The file is deleted with the replica.
public final class JoinPoint {
  public static final String NAME = "join-point";
  private static final String HEADER = "ringhold join point 1";

  private JoinPoint() {}

  /// Stores the log position that a new replica must reach before it may vote. It comes from the
  /// InstallSnapshot request that a leader sends first to every replica that it adds.
  ///
  /// @param notice has no voters if its leader is deposed, see [SnapshotNoticeFilter]
  static void store(RaftServer.Division replica, InstallSnapshotRequestProto notice)
      throws IOException {
    var voters = notice.getLastRaftConfigurationLogEntryProto();
    var self = replica.getId().toByteString();
    boolean isBeingAdded =
        isStarting(replica)
            && voters.hasConfigurationEntry()
            && voters.getConfigurationEntry().getOldPeersCount() == 0
            && voters.getConfigurationEntry().getPeersList().stream()
                .noneMatch(peer -> peer.getId().equals(self));
    if (isBeingAdded && !Files.exists(fileOf(replica))) {
      // Each leader begins its term with an entry of voters, so its newest is of its own term.
      ChecksummedFile.write(
          fileOf(replica),
          List.of(HEADER, "term=" + notice.getLeaderTerm(), "index=" + voters.getIndex()));
    }
  }

  /// Whether a starting replica that its own configuration does not list as a voter may vote: its
  /// log must have reached the stored join position, and be behind the candidate's.
  static boolean allows(RaftServer.Division replica, RequestVoteRequestProto vote)
      throws IOException {
    return isStarting(replica)
        && replica.getRaftConf().getPeer(replica.getId()) == null
        && RaftMemberView.lastEntry(replica) instanceof TermIndex last
        && last.compareTo(TermIndex.valueOf(vote.getCandidateLastEntry())) < 0
        && read(replica) instanceof TermIndex point
        && last.compareTo(point) >= 0;
  }

  /// Throws if this replica has a stored join position that neither its log nor the candidate's (it
  /// may be the candidate) has reached. Older entries may name its disk as a former voter.
  static void requireReached(RaftServer.Division replica, RequestVoteRequestProto vote)
      throws IOException {
    if (read(replica) instanceof TermIndex point
        && TermIndex.valueOf(vote.getCandidateLastEntry()).compareTo(point) < 0
        && !(RaftMemberView.lastEntry(replica) instanceof TermIndex last
            && last.compareTo(point) >= 0)) {
      throw new IOException("the replica is a new copy, and does not vote before it has caught up");
    }
  }

  private static @Nullable TermIndex read(RaftServer.Division replica) throws IOException {
    try {
      List<String> lines = ChecksummedFile.read(fileOf(replica), HEADER, 3);
      long term = Long.parseLong(ChecksummedFile.value(lines.get(1)));
      long index = Long.parseLong(ChecksummedFile.value(lines.get(2)));
      return TermIndex.valueOf(term, index);
    } catch (NoSuchFileException | StartRefused _) {
      return null;
    }
  }

  private static boolean isStarting(RaftServer.Division replica) {
    return replica.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
  }

  private static Path fileOf(RaftServer.Division replica) {
    return replica.getRaftStorage().getStorageDir().getCurrentDir().toPath().resolve(NAME);
  }
}
