package io.ringhold.server.raft.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Intercepts appends of entries that a follower already has. A leader resends them after a lost
/// response, or when the response to an InstallSnapshot has named the end of the follower's tables.
///
/// Ratis 3.3.0 then forgets the changes of voters after them, although these stay in the log. With
/// its whole log and the old voters, the replica could win an election and undo a move. So Ratis
/// gets a heartbeat in their place, which checks the leader and commits as much.
final class DuplicateAppendFilter {
  private DuplicateAppendFilter() {}

  /// Passes an append to Ratis, but as a heartbeat if the log has its entries and a later voter
  /// change, which Ratis would forget. The caller ensures that pending writes precede its entries.
  static CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division replica, AppendEntriesRequestProto request) throws IOException {
    RaftServer server = replica.getRaftServer();
    if (request.getEntriesCount() == 0 || !wouldForgetVoters(replica, request)) {
      return server.appendEntriesAsync(request);
    }
    TermIndex last = lastOf(request);
    return server
        .appendEntriesAsync(
            request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build())
        .thenApply(reply -> asToEntries(reply, last.getIndex()));
  }

  private static boolean wouldForgetVoters(
      RaftServer.Division replica, AppendEntriesRequestProto request) {
    TermIndex last = lastOf(request);
    RaftLog log = replica.getRaftLog();
    return last.getIndex() < replica.getRaftConf().getLogEntryIndex()
        // Ratis refuses committed entries unread, and its answer lets the leader skip them.
        && request.getEntries(0).getIndex() > log.getLastCommittedIndex()
        && log.contains(last);
  }

  private static TermIndex lastOf(AppendEntriesRequestProto request) {
    return TermIndex.valueOf(request.getEntriesList().getLast());
  }

  private static AppendEntriesReplyProto asToEntries(AppendEntriesReplyProto reply, long last) {
    var answer = reply.toBuilder().setIsHearbeat(false);
    if (reply.getResult() == AppendResult.SUCCESS) {
      answer.setMatchIndex(last).setNextIndex(last + 1);
    }
    return answer.build();
  }
}
