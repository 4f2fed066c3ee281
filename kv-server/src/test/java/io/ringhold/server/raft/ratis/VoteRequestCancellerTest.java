package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.junit.jupiter.api.Test;

class VoteRequestCancellerTest {
  private final VoteRequestCanceller calls = new VoteRequestCanceller(Duration.ofDays(1));

  @Test
  void onlyARoundThatRepeatsAnotherWithoutAPreVoteIsCutShort() throws Exception {
    assertThat(hasDeadline(vote("a", 5))).isFalse();
    assertThat(hasDeadline(vote("a", 5))).isFalse();
    assertThat(hasDeadline(vote("b", 6))).isFalse();
    assertThat(hasDeadline(vote("a", 6))).isTrue();
    assertThat(hasDeadline(preVote("a", 6))).isFalse();
    assertThat(hasDeadline(vote("a", 7))).isFalse();
    calls.electionBegins(vote("a", 8).getServerRequest().getRaftGroupId());
    assertThat(hasDeadline(vote("a", 8))).isFalse();
  }

  @Test
  void onlyAnElectionOfAHigherTermInItsGroupEndsACall() throws Exception {
    assertThat(isEnded(preVote("a", 5), vote("a", 6))).isTrue();
    assertThat(isEnded(vote("a", 5), vote("a", 6))).isTrue();
    assertThat(isEnded(vote("a", 5), vote("a", 5))).isFalse();
    assertThat(isEnded(vote("a", 5), vote("b", 6))).isFalse();
    assertThat(isEnded(vote("a", 5), preVote("a", 6))).isFalse();
  }

  @Test
  void aLeaderEndsTheCallsOfItsTermButNotThoseOfALaterOne() throws Exception {
    AppendEntriesRequestProto leader =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(vote("a", 5).getServerRequest())
            .setLeaderTerm(5)
            .build();
    assertThat(isEndedBy(preVote("a", 5), () -> calls.giveWayTo(leader))).isTrue();
    assertThat(isEndedBy(vote("a", 6), () -> calls.giveWayTo(leader))).isFalse();
  }

  private boolean hasDeadline(RequestVoteRequestProto vote) throws Exception {
    return calls.ask(vote, () -> Context.current().getDeadline() != null);
  }

  private boolean isEnded(RequestVoteRequestProto own, RequestVoteRequestProto rival)
      throws Exception {
    return isEndedBy(own, () -> calls.giveWayTo(rival));
  }

  private boolean isEndedBy(RequestVoteRequestProto own, Runnable event) throws Exception {
    return calls.ask(
        own,
        () -> {
          event.run();
          return Context.current().isCancelled();
        });
  }

  private static RequestVoteRequestProto vote(String group, long term) {
    var vote = RequestVoteRequestProto.newBuilder().setCandidateTerm(term);
    vote.getServerRequestBuilder().getRaftGroupIdBuilder().setId(ByteString.copyFromUtf8(group));
    return vote.build();
  }

  private static RequestVoteRequestProto preVote(String group, long term) {
    return vote(group, term).toBuilder().setPreVote(true).build();
  }
}
