package io.ringhold.server.routing;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.util.List;

/// Sends the steps and reads of a snapshot to the node that pins a shard: this one or another.
public record PinDispatcher(ShardDispatcher shards, Here here) {
  /// Runs the steps and reads of snapshots on this node. Errors are thrown as a [Failure].
  public interface Here {
    List<Long> step(String pin, int shard, PinStep step, Deadline deadline)
        throws InterruptedException;

    QueryResult.Page page(String pin, int shard, Query.Scan query);
  }

  /// Has the shard's leader prepare for the snapshot with the id `pin`, and returns its node name.
  public String ready(String pin, int shard, Deadline deadline) throws InterruptedException {
    var ready = new PinStep.Ready();
    return shards.onLeader(
        shard,
        false,
        _ -> {
          var _ = here.step(pin, shard, ready, deadline);
          return shards.self();
        },
        (others, node) -> {
          var _ = others.pin(node, pin, shard, ready, deadline);
          return node;
        });
  }

  public List<Long> step(String node, String pin, int shard, PinStep step, Deadline deadline)
      throws InterruptedException {
    try {
      return node.equals(shards.self())
          ? here.step(pin, shard, step, deadline)
          : shards.others().pin(node, pin, shard, step, deadline);
    } catch (Forwarding.NoAnswer _) {
      throw unreachable(node, shard);
    }
  }

  public QueryResult.Page page(
      String node, String pin, int shard, Query.Scan query, Deadline deadline) {
    try {
      return node.equals(shards.self())
          ? here.page(pin, shard, query)
          : shards.others().pinnedPage(node, pin, shard, query, deadline);
    } catch (Forwarding.NoAnswer _) {
      throw unreachable(node, shard);
    }
  }

  private static Failure unreachable(String node, int shard) {
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.SHARD_UNAVAILABLE,
            "node %s, which has the snapshot of shard %d, does not answer. Nothing was read; try again, or start again with a new snapshot"
                .formatted(node, shard)));
  }
}
