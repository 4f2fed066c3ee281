package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftMemberView;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/// Strips stale voters from an InstallSnapshot notice, which tells a follower to fetch the state.
///
/// Ratis 3.3.0 takes those voters from any notice, even from one that it refuses. A late notice
/// would undo a move for this replica, which could then elect a second leader with an old voter.
final class SnapshotNoticeFilter {
  private SnapshotNoticeFilter() {}

  /// Removes the voters from an InstallSnapshot request if its leader is deposed or the replica has
  /// newer voters. The caller must keep appends out until Ratis has handled the request.
  static InstallSnapshotRequestProto withoutOldVoters(
      RaftServer.Division replica, InstallSnapshotRequestProto notice) throws IOException {
    boolean isDeposed = notice.getLeaderTerm() < replica.getInfo().getCurrentTerm();
    boolean isOvertaken =
        RaftMemberView.lastEntry(replica) instanceof TermIndex last
            && last.getTerm() == notice.getLeaderTerm()
            && notice.getLastRaftConfigurationLogEntryProto().getIndex()
                < replica.getRaftConf().getLogEntryIndex();
    return isDeposed || isOvertaken
        ? notice.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
        : notice;
  }
}
