package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.log.LogDirectories;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Detects Raft groups that Ratis has closed by itself, and records how far logs are committed.
public final class ReplicaSupervisor {
  private static final Logger LOG = System.getLogger(ReplicaSupervisor.class.getName());

  private final LogDirectories logs;

  /// What was noted last; only the one thread that looks uses it.
  private final Map<Integer, Note> notes = new HashMap<>();

  public ReplicaSupervisor(LogDirectories logs) {
    this.logs = logs;
  }

  /// Ratis closes a group by itself, for instance when it could not apply or flush, and says so
  /// only in its log.
  ///
  /// It also closes the group of a replica without a vote when it hears no leader any more: of one
  /// that has been voted out, but also of one that catches up to get its vote, or is just given it,
  /// when the leader dies under it.
  public void poll(Replica replica) {
    try {
      RaftServer.Division division = replica.view().division();
      LifeCycle.State state = division.getInfo().getLifeCycleState();
      if (replica.problem() == null
          && (state.isClosingOrClosed()
              || state == LifeCycle.State.EXCEPTION
              || (state == LifeCycle.State.RUNNING && !division.getRaftLog().isOpened()))) {
        if (votes(division.getRaftConf(), division.getId())) {
          replica.incarnation().failed(new IOException("its Raft group has closed itself"));
        } else {
          replica.incarnation().hasNoVote();
        }
      } else if (replica.problem() == null && state == LifeCycle.State.RUNNING) {
        noteSynced(replica, division.getRaftLog().getLastCommittedIndex());
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.DEBUG, "shard={0} not looked at: {1}", replica.shard(), e.getMessage());
    }
  }

  private record Note(long index, boolean isOfLastPoll) {}

  /// Ratis commits only what is synced here. So the next opening may replay the log up to the note,
  /// and `LogTailRepair` must keep that part. A note costs two fsyncs, so a busy log gets one only
  /// at every other poll.
  private void noteSynced(Replica replica, long index) throws IOException {
    Note last = notes.getOrDefault(replica.shard(), new Note(-1, false));
    if (last.isOfLastPoll()) {
      notes.put(replica.shard(), new Note(last.index(), false));
    } else if (last.index() != index) {
      logs.noteSynced(replica.group().id(), index);
      notes.put(replica.shard(), new Note(index, true));
    }
  }

  /// While voters change, a vote counts only for those who are in both configurations. A replica
  /// that was copied here knows none until its shard's leader has added it.
  static boolean votes(RaftConfiguration configuration, RaftPeerId self) {
    return RaftVoters.halves(configuration).stream()
        .allMatch(half -> half.contains(self.toString()));
  }
}
