package io.ringhold.server.raft.replica;

import io.ringhold.ring.Arc;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.util.List;
import java.util.Optional;

/// Prepares a shard's leader to take the tables of a backup that is being restored.
public record RestoreTarget(Replica replica) {
  /// Reserves an empty shard for a restore, and returns the version that identifies the upload.
  /// Returns 0 if it has keys in `asked`, has just changed, is watched, or has seen a transaction.
  public long reserve(Arc asked, Deadline deadline) throws InterruptedException {
    if (replica.awaitTime(deadline) instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
    Optional<Command.Reserve> reservation = replica.machine().reservation(asked);
    if (reservation.isEmpty()) {
      return 0;
    }
    Outcome outcome = replica.write(reservation.get(), deadline);
    return outcome instanceof Outcome.ConditionFailed ? 0 : Errors.written(outcome).firstVersion();
  }

  public boolean isMajority(List<String> nodes) {
    List<String> voters = replica.view().voters();
    return 2 * voters.stream().map(ShardGroup::nodeOf).filter(nodes::contains).count()
        > voters.size();
  }
}
