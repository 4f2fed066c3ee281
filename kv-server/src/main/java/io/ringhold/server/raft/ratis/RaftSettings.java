package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.time.Timing;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// Builds the configuration of Ratis 3.3.0, and checks its safety-critical settings at startup.
public final class RaftSettings {
  /// The largest log entry with its frame; a batch of 3 MiB fits with room to spare. A larger entry
  /// would make Ratis step down.
  static final int ENTRY_BYTES_MAX = 4 * 1024 * 1024;

  /// The most log entries per fsync. So a power cut tears at most this many, and [LogTailRepair]
  /// cuts no more. A leader has fewer in flight, so the limit adds fsyncs only during a catch-up.
  public static final int ENTRIES_PER_SYNC_MAX = 8;

  /// The size of a log segment. It is small, because Ratis keeps the open segment on the heap,
  /// where small entries take several times their size. A larger entry is still written whole.
  public static final int SEGMENT_BYTES = 2 * 1024 * 1024;

  /// How far Ratis fills a segment with zeros ahead of its entries. Those zeros are synced, so the
  /// disk writes these blocks twice. In return, the syncs of small entries need not grow the file.
  ///
  /// For a larger entry Ratis writes as many zeros as the entry needs, and so meets a full disk
  /// before it writes a part of the entry. The entry replaces those zeros in the page cache.
  private static final int PREALLOCATED_BYTES = 32 * 1024;

  /// The most entries per request. A follower must sync them within 3 s, even on a slow disk.
  private static final int ENTRIES_PER_APPEND_MAX = 64 * ENTRIES_PER_SYNC_MAX;

  private RaftSettings() {}

  public static RaftProperties of(Path storage, String host, int port, Timing timing) {
    RaftProperties settings = storingIn(storage);
    RaftConfigKeys.Rpc.setType(settings, new Transport());
    GrpcConfigKeys.Server.setHost(settings, host);
    GrpcConfigKeys.Server.setPort(settings, port);
    GrpcConfigKeys.setMessageSizeMax(settings, SizeInBytes.valueOf(2L * ENTRY_BYTES_MAX));
    timing(settings, timing);
    log(settings);
    memory(settings);
    durability(settings);
    snapshots(settings);
    return settings;
  }

  /// Returns properties that hold the storage directory as a file. As text, Ratis would split the
  /// path at commas and replace `${x}` in it, and it has no escape for either.
  private static RaftProperties storingIn(Path storage) {
    return new RaftProperties() {
      @Override
      public List<File> getFiles(String name, List<File> otherwise) {
        return name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
            ? List.of(storage.toFile())
            : super.getFiles(name, otherwise);
      }
    };
  }

  private static void timing(RaftProperties settings, Timing timing) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, time(timing.electionMin()));
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, time(timing.electionMax()));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, time(timing.firstElectionMin()));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, time(timing.firstElectionMax()));
    RaftServerConfigKeys.LeaderElection.setPreVote(settings, true);
    // After a lost majority a node would sit out elections for 10 s; with three replicas that can
    // be the one that is needed.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        settings, time(timing.electionMax()));
    // A long pause of the process must not close the Raft server inside a living process; the
    // step-down it causes is enough.
    RaftServerConfigKeys.setCloseThreshold(settings, time(Duration.ofDays(36_500)));
    // By default a new replica gets its vote 1,000 entries behind, which can be 500 MiB.
    RaftServerConfigKeys.setStagingCatchupGap(settings, (int) RaftMemberView.NEAR);
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(settings, TimeDuration.ZERO);
    // A silent follower is tried every second. By default a node that comes back would hear of its
    // leaders only after 5 s, and after an hour and a half it would be tried without any pause.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(
        settings, "1ms,10, " + timing.replicaPeriod().toMillis() + "ms,2000000000");
  }

  private static void log(RaftProperties settings) {
    RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf(SEGMENT_BYTES));
    RaftServerConfigKeys.Log.setPreallocatedSize(settings, SizeInBytes.valueOf(PREALLOCATED_BYTES));
    // The purge gap counts entries, which may have megabytes each.
    RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
  }

  private static void memory(RaftProperties settings) {
    SizeInBytes entry = SizeInBytes.valueOf(ENTRY_BYTES_MAX);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, entry);
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(settings, ENTRIES_PER_APPEND_MAX);
    RaftServerConfigKeys.Log.setWriteBufferSize(
        settings, SizeInBytes.valueOf(ENTRY_BYTES_MAX + 8L));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(settings, 1);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(settings, SizeInBytes.valueOf("1MB"));
    RaftServerConfigKeys.Log.setQueueByteLimit(settings, SizeInBytes.valueOf("16MB"));
    RaftServerConfigKeys.Write.setByteLimit(settings, SizeInBytes.valueOf("32MB"));
    RaftServerConfigKeys.Write.setElementLimit(settings, 512);
    RaftServerConfigKeys.RetryCache.setExpiryTime(settings, time(Duration.ofSeconds(5)));
  }

  private static void durability(RaftProperties settings) {
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(settings, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(settings, false);
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, true);
    RaftServerConfigKeys.Log.setForceSyncNum(settings, ENTRIES_PER_SYNC_MAX);
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        settings, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // Saves an entry and an fsync per commit. ReplicaSupervisor stores the commit index instead.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
  }

  private static void snapshots(RaftProperties settings) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(settings, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(settings, false);
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(settings, false);
  }

  /// Throws for Ratis settings that could lose an acknowledged write, as each was shown to do on
  /// Ratis 3.3.0. It also requires pre-vote, or a returning node would depose healthy leaders.
  public static void requireSafe(RaftProperties settings) {
    require(
        !RaftServerConfigKeys.Log.unsafeFlushEnabled(settings),
        "unsafe flush acknowledges entries that are not on disk");
    require(
        !RaftServerConfigKeys.Log.asyncFlushEnabled(settings),
        "async flush counts entries as flushed that are not, and drops errors of fsync");
    require(
        RaftServerConfigKeys.Log.appendEntriesComposeEnabled(settings),
        "without composed appends a follower confirms resent entries that are not on its disk");
    require(
        RaftServerConfigKeys.Log.corruptionPolicy(settings)
            == RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
        "another corruption policy silently drops acknowledged entries behind a damaged one");
    require(
        RaftServerConfigKeys.Log.forceSyncNum(settings) <= ENTRIES_PER_SYNC_MAX,
        "a power cut may tear more entries than are cut at the next start");
    require(
        RaftServerConfigKeys.LeaderElection.preVote(settings),
        "without pre-vote a returning node deposes healthy leaders");
  }

  private static void require(boolean safe, String reason) {
    if (!safe) {
      throw new IllegalStateException("unsafe Raft setting: " + reason);
    }
  }

  private static TimeDuration time(Duration time) {
    return TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS);
  }
}
