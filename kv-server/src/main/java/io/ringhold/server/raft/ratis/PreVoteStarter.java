package io.ringhold.server.raft.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Makes a follower begin a pre-vote now, as it would after its election timeout.
///
/// In Ratis 3.3.0 a follower that has granted a vote needs two timeouts to notice that its
/// candidate is gone. [Transport#orderElection] cannot help, because Ratis refuses that order in a
/// term that has no entry yet.
public final class PreVoteStarter {
  private static final Method CHANGE_TO_CANDIDATE;

  static {
    try {
      CHANGE_TO_CANDIDATE =
          Class.forName("org.apache.ratis.server.impl.RaftServerImpl")
              .getDeclaredMethod("changeToCandidate", boolean.class);
      CHANGE_TO_CANDIDATE.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the elections of Ratis have changed", e);
    }
  }

  private PreVoteStarter() {}

  /// Starts a pre-vote and returns true only if the replica is a running follower in `term` that
  /// knows no leader. It must not campaign while it writes entries ([AppendEntriesSequencer]), and
  /// without a leader it writes none: Ratis notes the sender of entries as the leader under the
  /// same lock, and forgets it only in a vote or an election, which both wait for the entries.
  public static boolean start(RaftServer.Division replica, long term) {
    synchronized (replica) {
      DivisionInfo info = replica.getInfo();
      boolean isLeaderless =
          info.getLifeCycleState() == LifeCycle.State.RUNNING
              && info.isFollower()
              && info.getLeaderId() == null
              && info.getCurrentTerm() == term;
      if (isLeaderless) {
        try {
          CHANGE_TO_CANDIDATE.invoke(replica, false);
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException("the pre-vote did not begin", e);
        }
      }
      return isLeaderless;
    }
  }
}
