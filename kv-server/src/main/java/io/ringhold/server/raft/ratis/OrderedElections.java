package io.ringhold.server.raft.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Context;

/// Gives an election that was ordered, and so had no pre-vote, two rounds only.
///
/// While a voter is silent, Ratis 3.3.0 lets the round time out and begins the next, with a higher
/// term and again without a pre-vote. Each round deposes the leader of the voters that hear it, and
/// restarts their timers. So in a repeated round the calls fail just before its end, and the
/// candidate becomes a follower. The first round keeps all its time, for voters with slow disks.
final class OrderedElections {
  /// The term of the first round since the last order or pre-vote.
  private final Map<RaftGroupIdProto, Long> firstTerms = new ConcurrentHashMap<>();

  private final long patienceMs;

  OrderedElections(Duration electionMin) {
    patienceMs = electionMin.toMillis() * 9 / 10;
  }

  void begins(RaftGroupIdProto group) {
    firstTerms.remove(group);
  }

  RequestVoteReplyProto ask(RequestVoteRequestProto vote, Callable<RequestVoteReplyProto> call)
      throws Exception {
    RaftGroupIdProto group = vote.getServerRequest().getRaftGroupId();
    if (vote.getPreVote()) {
      begins(group);
      return call.call();
    }
    long term = vote.getCandidateTerm();
    if (firstTerms.computeIfAbsent(group, _ -> term) == term) {
      return call.call();
    }
    try (var limited =
        Context.ROOT.withDeadlineAfter(
            patienceMs, TimeUnit.MILLISECONDS, ForkJoinPool.commonPool())) {
      return limited.call(call);
    }
  }
}
