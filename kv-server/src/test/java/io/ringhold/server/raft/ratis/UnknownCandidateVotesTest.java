package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/// A replica in term 4 gives at most one vote in each term.
class UnknownCandidateVotesTest {
  private static final ByteString SELF = ByteString.copyFromUtf8("self");

  private final UnknownCandidateVotes votes = new UnknownCandidateVotes();

  private static RequestVoteRequestProto request(String candidate, long term) {
    var vote = RequestVoteRequestProto.newBuilder().setCandidateTerm(term);
    vote.getServerRequestBuilder()
        .setRequestorId(ByteString.copyFromUtf8(candidate))
        .setReplyId(SELF);
    return vote.build();
  }

  /// Refuses strangers, and repeats a vote for itself as often as it is asked.
  private static RequestVoteReplyProto ratis(RequestVoteRequestProto vote) {
    var reply = RequestVoteReplyProto.newBuilder();
    reply.getServerReplyBuilder().setSuccess(vote.getServerRequest().getRequestorId().equals(SELF));
    return reply.build();
  }

  private static boolean grants(UnknownCandidateVotes votes, RequestVoteRequestProto vote)
      throws IOException {
    return votes.inOwnName(4, vote, UnknownCandidateVotesTest::ratis).getServerReply().getSuccess();
  }

  @Test
  void ofTwoStrangersAtOnceOnlyOneGetsTheVote() throws IOException {
    assertThat(grants(votes, request("d", 5))).isTrue();
    assertThat(grants(votes, request("e", 5))).isFalse();
    assertThat(grants(new UnknownCandidateVotes(), request("e", 5)))
        .as("control: no memory")
        .isTrue();
    assertThat(grants(votes, request("e", 6))).isTrue();
  }

  @Test
  void theVoteOfItsCurrentTermMayHaveBeenGivenBeforeARestart() throws IOException {
    assertThat(grants(votes, request("d", 4))).isFalse();
  }

  @Test
  void aReplicaThatStandsMeanwhileHasUsedItsVote() throws IOException {
    UnknownCandidateVotes.Voter standing =
        vote -> {
          votes.spend(request("self", 5));
          return ratis(vote);
        };
    assertThat(votes.inOwnName(4, request("d", 5), standing).getServerReply().getSuccess())
        .isFalse();
  }

  @Test
  void aPreVoteUsesNothingUp() throws IOException {
    assertThat(grants(votes, request("d", 4).toBuilder().setPreVote(true).build())).isTrue();
    assertThat(grants(votes, request("d", 5).toBuilder().setPreVote(true).build())).isTrue();
    assertThat(grants(votes, request("d", 5))).isTrue();
  }
}
