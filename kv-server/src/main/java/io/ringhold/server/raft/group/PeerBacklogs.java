package io.ringhold.server.raft.group;

import io.ringhold.server.transfer.LogHold;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Remembers the last [ReplicaBacklog] that each replica of another node has reported.
public final class PeerBacklogs {
  /// A peer's reported rate limits are ignored after this long, because its node may be down.
  static final Duration FRESH = Duration.ofSeconds(3);

  /// How long a peer's request to retain log entries is honoured after its last report. It is long,
  /// so that a shard copy from that peer can continue after the peer restarts.
  static final Duration HOLDS_KEPT = Duration.ofMinutes(5);

  private record Key(String peerId, int shard) {}

  private record Report(ReplicaBacklog backlog, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<Key, Report> reports = new ConcurrentHashMap<>();

  public PeerBacklogs(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void note(String peerId, List<ReplicaBacklog> backlogs) {
    long now = nanos.getAsLong();
    for (ReplicaBacklog backlog : backlogs) {
      reports.put(new Key(peerId, backlog.shard()), new Report(backlog, now));
    }
  }

  void forgetOld() {
    long now = nanos.getAsLong();
    reports.values().removeIf(report -> now - report.atNanos() > HOLDS_KEPT.toNanos());
  }

  /// Returns the log retention and rate limits that these peers last asked for, by peer id.
  public Map<String, ReplicaBacklog> of(int shard, Collection<String> peerIds) {
    long now = nanos.getAsLong();
    Map<String, ReplicaBacklog> backlogs = new HashMap<>();
    for (String peerId : peerIds) {
      if (reports.get(new Key(peerId, shard)) instanceof Report(var backlog, var atNanos)) {
        backlogs.put(peerId, now - atNanos <= FRESH.toNanos() ? backlog : onlyHolds(backlog));
      }
    }
    return backlogs;
  }

  private static ReplicaBacklog onlyHolds(ReplicaBacklog old) {
    List<LogHold> holds =
        old.holds().stream().map(hold -> new LogHold(hold.index(), null)).toList();
    return new ReplicaBacklog(old.shard(), holds, 0, ReplicaBacklog.LOG_BYTES_PER_SECOND_UNTOLD);
  }
}
