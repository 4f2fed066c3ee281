package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftVoters;
import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/// Answers pre-vote requests by the rules of Ratis, without resetting the voter's election timer.
///
/// Ratis 3.3.0 restarts that timer with each pre-vote that it grants. A candidate that cannot win
/// asks again and again, and so keeps the one that could from standing. A pre-vote changes neither
/// term nor vote, so no promise about data rests on it.
final class PreVoteHandler {
  private PreVoteHandler() {}

  static RequestVoteReplyProto answer(
      RaftServer.Division replica, RequestVoteRequestProto vote, Duration electionMin)
      throws IOException {
    RaftRpcRequestProto request = vote.getServerRequest();
    RaftPeerId candidate = RaftPeerId.valueOf(request.getRequestorId());
    DivisionInfo info = replica.getInfo();
    boolean isFree =
        info.getLifeCycleState() == LifeCycle.State.RUNNING
            && RaftVoters.peerIds(replica.getRaftConf()).contains(candidate.toString())
            && replica.getRaftConf().getPeer(replica.getId()) != null
            && (candidate.equals(info.getLeaderId())
                || RaftMemberView.hearsNoLeader(info, electionMin));
    TermIndex last =
        isFree || JoinPoint.allows(replica, vote) ? RaftMemberView.lastEntry(replica) : null;
    if (last == null || last.compareTo(TermIndex.valueOf(vote.getCandidateLastEntry())) > 0) {
      return replica.getRaftServer().requestVote(vote);
    }
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder()
                .setRequestorId(request.getRequestorId())
                .setReplyId(request.getReplyId())
                .setRaftGroupId(request.getRaftGroupId())
                .setCallId(request.getCallId())
                .setSuccess(true))
        .setTerm(info.getCurrentTerm())
        .setLastEntry(last.toProto())
        .build();
  }
}
