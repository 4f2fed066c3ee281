package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftVoters;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/// Lets a replica vote for a candidate that joined while it was away. Raft requires that, and Ratis
/// 3.3.0 refuses it: the two may be the only majority, and only the candidate has the whole log.
///
/// Ratis gets the request in the name of the replica itself. So it compares the logs, ends a
/// candidacy of its own, and stores a vote that no known candidate can claim. But it would grant
/// that vote again in the same term, which this class prevents.
final class UnknownCandidateVotes {
  interface Voter {
    RequestVoteReplyProto answer(RequestVoteRequestProto vote) throws IOException;
  }

  /// Each group's last term in which this node voted for itself, or for an unknown candidate.
  private final Map<RaftGroupIdProto, Long> spentTerms = new HashMap<>();

  RequestVoteReplyProto answer(
      RaftServer.Division replica, RequestVoteRequestProto vote, Voter voter) throws IOException {
    return isFromUnknown(replica, vote)
        ? inOwnName(replica.getInfo().getCurrentTerm(), vote, voter)
        : voter.answer(vote);
  }

  private static boolean isFromUnknown(RaftServer.Division replica, RequestVoteRequestProto vote)
      throws IOException {
    String candidate = vote.getServerRequest().getRequestorId().toStringUtf8();
    return replica.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
        && !RaftVoters.peerIds(replica.getRaftConf()).contains(candidate)
        // A sole voter elects itself without a request that we would see.
        && RaftVoters.halves(replica.getRaftConf()).stream().allMatch(half -> half.size() > 1)
        // A candidate that has missed its own removal is behind, and must not raise the term.
        && RaftMemberView.lastEntry(replica) instanceof TermIndex last
        && last.compareTo(TermIndex.valueOf(vote.getCandidateLastEntry())) < 0;
  }

  /// Passes an unknown candidate's vote request to Ratis (`voter`) as if the replica had sent it,
  /// and grants at most one such vote per term. A real vote request up to the replica's current
  /// `term` passes unchanged, because the replica may have voted in that term.
  RequestVoteReplyProto inOwnName(long term, RequestVoteRequestProto vote, Voter voter)
      throws IOException {
    if (!vote.getPreVote() && vote.getCandidateTerm() <= term) {
      return voter.answer(vote);
    }
    RaftRpcRequestProto request = vote.getServerRequest();
    var own = request.toBuilder().setRequestorId(request.getReplyId());
    var reply = voter.answer(vote.toBuilder().setServerRequest(own).build()).toBuilder();
    // This comes last, as the replica may have begun to stand in the same term since we read it.
    boolean isGranted = reply.getServerReply().getSuccess() && spend(vote);
    reply.getServerReplyBuilder().setRequestorId(request.getRequestorId()).setSuccess(isGranted);
    return reply.build();
  }

  /// Marks this node's vote in the request's term as used, and returns whether it was unused. For a
  /// pre-vote it just returns true. Also call this for each request that this node sends.
  synchronized boolean spend(RequestVoteRequestProto vote) {
    if (vote.getPreVote()) {
      return true;
    }
    RaftGroupIdProto group = vote.getServerRequest().getRaftGroupId();
    boolean isFree = spentTerms.getOrDefault(group, 0L) < vote.getCandidateTerm();
    spentTerms.merge(group, vote.getCandidateTerm(), Math::max);
    return isFree;
  }
}
