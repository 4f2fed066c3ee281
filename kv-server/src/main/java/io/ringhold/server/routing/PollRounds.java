package io.ringhold.server.routing;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Paces loops that each poll one shard. The polls for one other node that become due during a
/// pause share a call at its end.
public final class PollRounds {
  private final Time time;
  private final Duration pause;
  private final Map<String, NodeBatch> gathering = new HashMap<>();

  public PollRounds(Time time, Duration pause) {
    this.time = time;
    this.pause = pause;
  }

  /// Runs `poll` on this thread after a pause. Polls for the same node share one pause and one RPC.
  ///
  /// @param node the other node that the poll will probably ask; empty if it will ask none
  public <T> T inNextRound(Optional<String> node, BlockingTask<T> poll)
      throws InterruptedException {
    if (node.isEmpty()) {
      time.pass(pause);
      return poll.call();
    }
    boolean isFirst;
    NodeBatch.Member member;
    synchronized (gathering) {
      isFirst = !gathering.containsKey(node.get());
      member = gathering.computeIfAbsent(node.get(), NodeBatch::new).join();
    }
    return member.run(() -> {
      // Only the first one pauses, because the batch makes the others wait for it.
      if (isFirst) {
        gather(node.get());
      }
      return poll.call();
    });
  }

  private void gather(String node) throws InterruptedException {
    try {
      time.pass(pause);
    } finally {
      synchronized (gathering) {
        gathering.remove(node);
      }
    }
  }
}
