package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.ratis.RatisFailures;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/// Starts the election of a shard that was just split off or restored, as soon as a majority has
/// opened it. Otherwise the shard would be unavailable for a whole election timeout.
public record FirstElection(RaftServer server, RaftPeerClient peers) {
  private static final Logger LOG = System.getLogger(FirstElection.class.getName());
  private static final Duration POLL = Duration.ofMillis(10);
  private static final long ANSWER_TIMEOUT_MS = 500;

  /// The longest wait for a majority to open the shard. Later, the election timeout does the job.
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  /// Makes this node stand for election once a majority has opened the shard. A failure does no
  /// harm, because the shard then elects a leader after its timeout.
  public void begin(int shard, UUID group, List<String> voters) throws InterruptedException {
    Deadline deadline = Deadline.in(WAIT_MAX);
    while (!deadline.isOver()) {
      if (isOpenAtMajority(shard, voters)) {
        try {
          start(RaftGroupId.valueOf(group));
        } catch (IOException | RuntimeException e) {
          LOG.log(Level.INFO, "shard={0} elects later: {1}", shard, RatisFailures.message(e));
        }
        return;
      }
      Thread.sleep(POLL);
    }
  }

  private boolean isOpenAtMajority(int shard, List<String> voters) {
    List<CompletableFuture<Boolean>> answers =
        voters.stream()
            .map(voter ->
                peers
                    .terms(voter, new int[] {shard})
                    .orTimeout(ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .handle((terms, _) -> terms != null && terms[0] > 0))
            .toList();
    return answers.get(voters.indexOf(self())).join()
        && answers.stream().filter(CompletableFuture::join).count() * 2 > voters.size();
  }

  private String self() {
    return server.getId().toString();
  }

  private void start(RaftGroupId group) throws IOException {
    RaftServer.Division division = server.getDivision(group);
    if (division.getInfo().getLeaderId() == null
        && RaftMemberView.lastEntry(division) instanceof TermIndex last) {
      var _ = Transport.orderElection(division, division.getId(), self(), last);
    }
  }
}
