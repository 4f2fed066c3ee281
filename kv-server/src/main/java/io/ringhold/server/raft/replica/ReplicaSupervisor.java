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

  private final Map<Integer, Note> notes = new HashMap<>();

  public ReplicaSupervisor(LogDirectories logs) {
    this.logs = logs;
  }

  /// If Ratis has closed the replica's group, fails the replica if it is a voter, and reopens it if
  /// not. While the group runs, it records the commit index on disk.
  ///
  /// Ratis closes a group when it could not apply or flush, and only logs that. It also closes the
  /// group of a non-voter that hears no leader: a removed voter, or a joiner whose leader has died.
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

  /// Records the commit index on disk. The next opening may replay the log that far, and
  /// `LogTailRepair` must keep that part. A record costs two fsyncs, so a busy log gets one only at
  /// every other poll.
  private void noteSynced(Replica replica, long index) throws IOException {
    Note last = notes.getOrDefault(replica.shard(), new Note(-1, false));
    if (last.isOfLastPoll()) {
      notes.put(replica.shard(), new Note(last.index(), false));
    } else if (last.index() != index) {
      logs.noteSynced(replica.group().id(), index);
      notes.put(replica.shard(), new Note(index, true));
    }
  }

  /// Whether the replica is a voter, which during a change means in both configurations. A copied
  /// replica knows no configuration until its leader has added it.
  static boolean votes(RaftConfiguration configuration, RaftPeerId self) {
    return RaftVoters.halves(configuration).stream()
        .allMatch(half -> half.contains(self.toString()));
  }
}
