package io.ringhold.server.raft.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Context.CancellableContext;

/// Cancels this node's vote requests when waiting for a silent voter would leave a shard without a
/// leader. To Raft that is only a lost message.
final class VoteRequestCanceller {
  private final Map<CancellableContext, RequestVoteRequestProto> open = new ConcurrentHashMap<>();

  /// For each group, the term of the first round of its latest election. Higher terms are repeats.
  private final Map<RaftGroupIdProto, Long> firstTerms = new ConcurrentHashMap<>();

  private final long repeatedRoundMs;

  VoteRequestCanceller(Duration electionMin) {
    repeatedRoundMs = electionMin.toMillis() * 9 / 10;
  }

  void electionBegins(RaftGroupIdProto group) {
    firstTerms.remove(group);
  }

  <T> T ask(RequestVoteRequestProto vote, Callable<T> call) throws Exception {
    try (CancellableContext context = contextOf(vote)) {
      open.put(context, vote);
      context.addListener(open::remove, Runnable::run);
      return context.call(call);
    }
  }

  /// Returns the gRPC context for a vote request. Ratis 3.3.0 repeats a forced election at each
  /// timeout, with a higher term and no pre-vote, and each round deposes a leader. So the calls of
  /// a repeated round fail just before it times out, which makes the candidate a follower. The
  /// first round gets no such deadline, for the sake of voters with slow disks.
  private CancellableContext contextOf(RequestVoteRequestProto vote) {
    long term = vote.getCandidateTerm();
    if (vote.getPreVote()) {
      electionBegins(groupOf(vote));
    } else if (firstTerms.computeIfAbsent(groupOf(vote), _ -> term) < term) {
      return Context.ROOT.withDeadlineAfter(
          repeatedRoundMs, TimeUnit.MILLISECONDS, ForkJoinPool.commonPool());
    }
    return Context.ROOT.withCancellation();
  }

  /// Cancels this node's vote requests when a rival has a higher term. A candidate of Ratis 3.3.0
  /// answers the rival only after its own round, and by then the rival's round may have timed out.
  void giveWayTo(RequestVoteRequestProto rival) {
    if (!rival.getPreVote()) {
      cancelUpTo(groupOf(rival), rival.getCandidateTerm() - 1);
    }
  }

  /// Cancels this node's vote requests up to the append's term, as they would hold up the append.
  void giveWayTo(AppendEntriesRequestProto leader) {
    cancelUpTo(leader.getServerRequest().getRaftGroupId(), leader.getLeaderTerm());
  }

  private void cancelUpTo(RaftGroupIdProto group, long term) {
    open.forEach((call, own) -> {
      if (groupOf(own).equals(group) && own.getCandidateTerm() <= term) {
        call.close();
      }
    });
  }

  private static RaftGroupIdProto groupOf(RequestVoteRequestProto vote) {
    return vote.getServerRequest().getRaftGroupId();
  }
}
