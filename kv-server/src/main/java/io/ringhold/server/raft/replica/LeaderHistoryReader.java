package io.ringhold.server.raft.replica;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.ReadMode;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Reads one page of a shard's [ChangeHistory] on its leader, and extends the recording.
record LeaderHistoryReader(Replica replica, ChangeHistory.Query query, Deadline deadline) {
  private static final Duration WAIT = Duration.ofMillis(500);

  /// The read level for later pages, so that a cut-off leader does not keep reporting "no changes".
  private static final ReadLevel RECENT = new ReadLevel.Bounded(Duration.ofSeconds(1));

  ChangeHistory.Page read(ChangeHistory.Bounds bounds, OptionalInt recorded, long nowMs)
      throws InterruptedException {
    keepRecording(bounds, recorded, nowMs);
    OptionalLong after = query.afterVersion();
    if (query.waits()) {
      replica.awaitState(() -> replica.lastVersion() > after.orElse(0), endOfWait());
    }
    ReadLevel level = after.isPresent() ? RECENT : new ReadLevel.Linearizable();
    if (replica.reader().awaitFresh(level, deadline) instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
    long completeAtMs = replica.machine().completeAtMs();
    try (Snapshot snapshot = replica.snapshot()) {
      // Only a backup log reads all keyspaces. It would have a gap if clients could crowd it out.
      ReadMode mode =
          query.source().filter().keyspace().isPresent() ? ReadMode.REFUSABLE : ReadMode.WAITING;
      return mode.call(() -> page(snapshot, after.orElse(snapshot.sequence()), completeAtMs));
    } catch (StorageException e) {
      throw Errors.refused(replica.reader().unreadable(e));
    }
  }

  /// Returns the deadline of a wait for changes: the next multiple of 500 ms. So the waits for all
  /// idle shards of a node end together, and their reader asks for all of them again in one call.
  private static Deadline endOfWait() {
    long latest = Deadline.in(WAIT).atNanos();
    return new Deadline(latest - Math.floorMod(latest, WAIT.toNanos()));
  }

  private void keepRecording(ChangeHistory.Bounds bounds, OptionalInt recorded, long nowMs)
      throws InterruptedException {
    boolean oldValues = query.source().oldValues();
    long forMs =
        query.recordMs() <= 0 ? bounds.ageMs() : Math.min(bounds.ageMs(), query.recordMs());
    long neededMs = Math.max(nowMs, replica.appliedAtMs()) + forMs;
    if (query.advancesTime()
        || replica.machine().history().askedUntilMs(recorded, oldValues) < neededMs) {
      long untilMs = neededMs + forMs / 10; // so that most reads write nothing
      var keep =
          new Command.KeepHistory(untilMs, oldValues ? untilMs : 0, bounds.ageMs(), bounds.bytes());
      Command command =
          recorded.isPresent() ? new Command.KeepKeyspaceHistory(recorded.getAsInt(), keep) : keep;
      var _ = Errors.written(replica.write(command, deadline));
    }
  }

  private ChangeHistory.Page page(Snapshot snapshot, long after, long completeAtMs) {
    replica.requireOwner(query.source().arc());
    if (Long.compareUnsigned(after, snapshot.sequence()) > 0) {
      throw Errors.notReady(
          "this replica of shard %d has not reached version %d".formatted(replica.shard(), after));
    }
    return replica
        .machine()
        .history()
        .read(snapshot, query.source(), after, completeAtMs)
        .orElseThrow(() -> Errors.historyGone(replica.shard(), after));
  }
}
