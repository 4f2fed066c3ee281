package io.ringhold.verify.nemesis;

import io.ringhold.client.Move;
import io.ringhold.client.NodeStatus;
import io.ringhold.verify.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds moves and followers that make no progress while nothing hinders them. Clients do not
/// notice these, and the next fault often ends them, but the shard is a replica short meanwhile.
///
/// It counts samples, not seconds. A sample needs answers from the same nodes that have to do the
/// work, so a slow machine gives fewer samples and gets more time.
final class StallChecker {
  /// How many polls without progress are ignored after a fault, an election or the last progress.
  static final int GRACE = 10;

  /// How many polls without progress, beyond [#GRACE], make a move or follower count as stuck.
  static final int LIMIT = 20;

  /// @param position changes with any progress
  /// @param term the term of the shard's leader; 0 without a leader
  /// @param sample the number of the last sample in which nothing hindered it
  /// @param unhindered how many samples in a row have been like that
  private record Wait(List<?> position, long term, long sample, int unhindered, int counted) {}

  private final Map<String, Wait> waits = new HashMap<>();
  private final Map<String, Violation> violations = new TreeMap<>();
  private @Nullable StatusSample previous;
  private long samples;

  void add(StatusSample sample) {
    samples++;
    if (previous instanceof StatusSample before) {
      sample.state().unfinishedMoves().forEach(move -> checkMove(before, sample, move));
      for (NodeStatus node : sample.nodes().values()) {
        node.replicas().forEach(replica -> checkFollower(before, sample, node, replica));
      }
    }
    previous = sample;
  }

  /// Notes a skipped or failed poll, so that the next sample is not compared with an older one.
  void skip() {
    previous = null;
  }

  List<Violation> violations() {
    return List.copyOf(violations.values());
  }

  private void checkMove(StatusSample before, StatusSample now, Move move) {
    // A planned move may wait for a split, which the state of the cluster does not show.
    if (move.phase() == Move.Phase.PLANNED
        || !now.allows(move)
        || !now.state().metaLeader().equals(before.state().metaLeader())
        || isCatchingUp(before, now, move.shard())) {
      return;
    }
    var leader = now.leader(move.shard());

    count(
        "move " + move.id(),
        List.of(move.phase(), now.bytesCopiedTo(move.to()), leader.map(NodeStatus.Replica::voters)),
        leader.map(NodeStatus.Replica::term).orElse(0L),
        WaitReasons.move(move));
  }

  /// Whether some replica of the shard lags its leader, but has advanced between the two samples.
  private static boolean isCatchingUp(StatusSample before, StatusSample now, int shard) {
    Map<String, NodeStatus.Replica> earlier = before.replicas(shard);
    return now.replicas(shard).entrySet().stream()
        .anyMatch(replica ->
            isBehind(before, replica.getValue())
                && earlier.get(replica.getKey()) instanceof NodeStatus.Replica was
                && was.appliedIndex() < replica.getValue().appliedIndex());
  }

  /// Whether a replica's applied index is below the commit index that its leader had in `before`.
  private static boolean isBehind(StatusSample before, NodeStatus.Replica replica) {
    return before
        .leader(replica.shard())
        .filter(leader -> replica.appliedIndex() < leader.committedIndex())
        .isPresent();
  }

  private void checkFollower(
      StatusSample before, StatusSample now, NodeStatus node, NodeStatus.Replica replica) {
    if (!StatusSample.isOpen(replica) || !isBehind(before, replica)) {
      return;
    }
    now.leader(replica.shard())
        .filter(leader -> leader.voters().contains(node.node() + "@" + node.storeId()))
        .ifPresent(leader ->
            count(
                "%s on %s"
                    .formatted(
                        replica.isMeta() ? "the meta group" : "shard " + replica.shard(),
                        node.node()),
                List.of(node.storeId(), replica.appliedIndex(), now.bytesCopiedTo(node.node())),
                leader.term(),
                "the replica stays at log index %d, and its leader has committed %d"
                    .formatted(replica.appliedIndex(), leader.committedIndex())));
  }

  private void count(String subject, List<?> position, long term, String description) {
    int unhindered = 1;
    int counted = 0;
    if (waits.get(subject) instanceof Wait wait && wait.position().equals(position)) {
      unhindered += wait.sample() == samples - 1 && wait.term() == term ? wait.unhindered() : 0;
      counted = wait.counted() + (unhindered > GRACE ? 1 : 0);
    }
    waits.put(subject, new Wait(position, term, samples, unhindered, counted));
    if (counted == LIMIT) {
      String message =
          "no progress for at least %d s in which its nodes answered and no fault touched them: %s"
              .formatted(GRACE + LIMIT, description);
      violations.putIfAbsent(subject, new Violation("progress", subject, message, List.of()));
    }
  }
}
