package io.ringhold.server.raft.log;

import io.ringhold.server.shard.KeyLookups;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Lookup;
import io.ringhold.server.time.ParallelReads;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.ReadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/// Brings what a log entry will read into the caches, on a follower or in a replay (ADR 50). At a
/// miss it also reads ahead in the log, so that the misses of many entries wait side by side.
///
/// It changes no outcome, so it ignores errors: applying the entry meets them again. Only the
/// applying thread may call it.
final class ApplyPrefetcher {
  /// Read-ahead in the log stops at this many cache misses, as more could be evicted before use.
  private static final int MISSES_AHEAD_MAX = 256;

  private static final int ENTRIES_AHEAD_MAX = 128;
  private static final int ENTRY_BYTES_AHEAD_MAX = 1 << 20;

  interface Log {
    /// Returns the entry at this index, committed or not, or null beyond the end of the log.
    @Nullable LogEntryProto get(long index) throws IOException;
  }

  private final KeyLookups lookups;
  private final Log log;
  private final BooleanSupplier goesOn;

  /// The index of the last log entry for which prefetching on other threads has been started.
  private long startedIndex = -1;

  ApplyPrefetcher(KeyLookups lookups, Log log, BooleanSupplier goesOn) {
    this.lookups = lookups;
    this.log = log;
    this.goesOn = goesOn;
  }

  /// Loads what the entry will read into the caches. It blocks, so hold no lock that readers need.
  void prefetch(LogEntry entry, long index) {
    long earliestMs = entry.timestampMs();
    long latestMs = earliestMs + (entry.clocks() == null ? 0 : entry.clocks().doubtMs());
    List<Lookup> misses = misses(entry, earliestMs);
    if (misses.isEmpty()) {
      return;
    }
    // Other threads begin at the far end of this entry, and this one reads from the start. It does
    // not wait for them, because virtual threads queue behind all requests of a busy node.
    List<Lookup> others = new ArrayList<>();
    if (index > startedIndex) {
      others.addAll(misses.subList(1, misses.size()).reversed());
      startedIndex = index;
      addMissesAhead(others, earliestMs);
    }
    var _ =
        ParallelReads.start(
            others, ReadPool.SLOTS, lookups.prefetcher(earliestMs, latestMs, goesOn));
    try {
      misses.forEach(lookups.prefetcher(earliestMs, latestMs, goesOn));
    } catch (StorageException _) {
      // If the entry needs what could not be read, applying it fails the replica.
    }
  }

  private List<Lookup> misses(LogEntry entry, long nowMs) {
    return lookups.misses(lookups.of(entry.commands()), nowMs);
  }

  private void addMissesAhead(List<Lookup> misses, long nowMs) {
    long lastIndex = startedIndex + ENTRIES_AHEAD_MAX;
    int missesMax = misses.size() + MISSES_AHEAD_MAX;
    try {
      for (long bytes = 0;
          startedIndex < lastIndex
              && misses.size() < missesMax
              && bytes < ENTRY_BYTES_AHEAD_MAX
              && log.get(startedIndex + 1) instanceof LogEntryProto next;
          startedIndex++) {
        bytes += next.getSerializedSize();
        if (next.hasStateMachineLogEntry()) {
          var data = next.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
          misses.addAll(misses(LogEntryCodec.decode(data), nowMs));
        }
      }
    } catch (IOException | RuntimeException _) {
      // The log is closing, a new leader has just cut its end, or a later entry is unreadable.
    }
  }
}
