package io.ringhold.server.raft.ratis;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Context;

/// Gives an election that was ordered, and so had no pre-vote, one round only.
///
/// While a voter is silent, Ratis 3.3.0 lets the round time out and begins the next, with a higher
/// term and again without a pre-vote. Each round deposes the leader of the voters that hear it, and
/// restarts their timers. So the calls fail just before the round would end, and the candidate
/// becomes a follower.
final class OrderedElections {
  private final Set<RaftGroupIdProto> ordered = ConcurrentHashMap.newKeySet();
  private final long patienceMs;

  OrderedElections(Duration electionMin) {
    patienceMs = electionMin.toMillis() * 9 / 10;
  }

  void begins(RaftGroupIdProto group) {
    ordered.add(group);
  }

  RequestVoteReplyProto ask(RequestVoteRequestProto vote, Callable<RequestVoteReplyProto> call)
      throws Exception {
    RaftGroupIdProto group = vote.getServerRequest().getRaftGroupId();
    if (vote.getPreVote()) {
      ordered.remove(group);
    }
    if (!ordered.contains(group)) {
      return call.call();
    }
    try (var limited =
        Context.ROOT.withDeadlineAfter(
            patienceMs, TimeUnit.MILLISECONDS, ForkJoinPool.commonPool())) {
      return limited.call(call);
    }
  }
}
