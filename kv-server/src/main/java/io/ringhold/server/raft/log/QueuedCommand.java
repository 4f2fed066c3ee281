package io.ringhold.server.raft.log;

import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.TxnLogCommand.Commit;
import io.ringhold.txn.TxnLogCommand.Settle;
import java.util.concurrent.CompletableFuture;

/// A command in a [GroupCommitQueue], from its arrival until it has an outcome.
///
/// @param bytes the most bytes that it takes in a log entry
record QueuedCommand(
    Command command,
    int bytes,
    long sinceNanos,
    Deadline deadline,
    CompletableFuture<Outcome> outcome) {
  boolean isCleanUp() {
    return command instanceof Command.Transact(Settle _);
  }

  /// Whether the command writes nothing, and only needs some entry to be committed.
  boolean isEmpty() {
    return command.equals(Command.Write.NOTHING);
  }

  boolean isStepAcrossShards() {
    return command instanceof Command.Transact(var step)
        && !(step instanceof Commit)
        && !isCleanUp();
  }

  boolean needsOwnEntry() {
    return command instanceof Command.Split || command instanceof Command.Install;
  }

  void answer(Outcome answer) {
    outcome.complete(answer);
  }
}
