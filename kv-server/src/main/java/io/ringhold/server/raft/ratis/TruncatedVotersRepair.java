package io.ringhold.server.raft.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/// Gives a follower the voters of an append again, after that append has replaced other entries.
///
/// Ratis 3.3.0 first takes the voters from the new entries, and then truncates the old ones. The
/// truncation forgets all voters from its index on, which includes the new ones. So a deposed
/// leader would have the whole log with the old voters, and could win an election and undo a move.
final class TruncatedVotersRepair {
  private static final Field STATE;
  private static final Method ADD_VOTERS;

  static {
    try {
      STATE =
          Class.forName("org.apache.ratis.server.impl.RaftServerImpl").getDeclaredField("state");
      ADD_VOTERS = STATE.getType().getDeclaredMethod("setRaftConf", RaftConfiguration.class);
      AccessibleObject.setAccessible(new AccessibleObject[] {STATE, ADD_VOTERS}, true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the configuration of Ratis has changed", e);
    }
  }

  private TruncatedVotersRepair() {}

  /// Reapplies the voter changes in an append once it is written, as a log truncation makes Ratis
  /// forget them. The returned reply waits for that, so no vote or other leader comes in between.
  /// An append that truncates nothing needs this too, as an earlier one may have been truncating.
  static CompletableFuture<AppendEntriesReplyProto> after(
      CompletableFuture<AppendEntriesReplyProto> reply,
      RaftServer.Division replica,
      AppendEntriesRequestProto request) {
    List<LogEntryProto> changes =
        request.getEntriesList().stream().filter(LogEntryProto::hasConfigurationEntry).toList();
    return changes.isEmpty()
        ? reply
        : reply.whenComplete((_, _) -> changes.forEach(change -> addIfLogged(replica, change)));
  }

  /// Gives Ratis this entry's voters if the log has the entry. A later entry's voters still win.
  private static void addIfLogged(RaftServer.Division replica, LogEntryProto change) {
    if (replica.getRaftLog().contains(TermIndex.valueOf(change))) {
      try {
        ADD_VOTERS.invoke(STATE.get(replica), LogProtoUtils.toRaftConfiguration(change));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("the voters of a log entry were not taken", e);
      }
    }
  }
}
