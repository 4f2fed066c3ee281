package io.ringhold.server.raft;

import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogRetention;
import io.ringhold.server.raft.ratis.RaftSettings;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Reclaims space from this node's replicas while the disk is full: Raft logs, dead SSTable
/// entries, and as a last resort the change histories. A leader also does its part for followers
/// whose full disks stop the writes of its shard. One thread calls it periodically.
public final class SpaceRecovery {
  private static final Logger LOG = System.getLogger(SpaceRecovery.class.getName());

  /// If a disk stays full, a shard's change history (for watches and backups) is cut to this age.
  static final Duration HISTORY_KEPT = Duration.ofSeconds(15);

  /// How many periodic checks in a row may find a disk full before the change history is truncated.
  static final int ROUNDS_BEFORE_HISTORY = 2;

  private static final Duration ENTRY_WITHIN = Duration.ofSeconds(2);

  private final RaftNode raft;
  private final Predicate<DiskUse> hasRoom;
  private final ChangeHistory.Bounds history;

  /// For each shard, how many periodic checks in a row have found no disk space for its writes.
  private final Map<Integer, Long> fullRounds = new HashMap<>();

  /// @param history the limits of the change history that apply while there is room
  public SpaceRecovery(RaftNode raft, Predicate<DiskUse> hasRoom, ChangeHistory.Bounds history) {
    this.raft = raft;
    this.hasRoom = hasRoom;
    this.history = history;
  }

  public void round() {
    boolean isFull = !hasRoom.test(DiskUse.GROWS);
    // A replica that misses the log must copy the whole shard, which its own disk may not hold.
    boolean keepsLogForPeers = hasRoom.test(DiskUse.TEMPORARY);
    try {
      for (Replica replica : raft.replicas()) {
        replica.truncator().keepLogForAbsent(keepsLogForPeers);
        if (isFull || replica.noRoomOnFollowers(DiskUse.GROWS) != null) {
          expire(replica, fullRounds.merge(replica.shard(), 1L, Long::sum));
        } else {
          fullRounds.remove(replica.shard());
        }
        if (!isFull) {
          replica.store().stopReclaiming();
        } else if (replica.problem() == null) {
          // Without room for the flush, earlier deletes can still be reclaimed.
          var _ = raft.flusher().flush(replica);
          replica.store().reclaim();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.log(
          Logger.Level.WARNING, "no disk space was freed this time; retrying: {0}", e.getMessage());
    }
  }

  /// On a data shard's leader, writes empty entries so that values expire. It also cuts the change
  /// history if `rounds`, the checks in a row without disk space, exceeds [#ROUNDS_BEFORE_HISTORY].
  private void expire(Replica replica, long rounds) throws InterruptedException {
    if (replica.shard() != ShardGroup.META && replica.leads()) {
      advance(replica);
      if (rounds > ROUNDS_BEFORE_HISTORY && replica.machine().hasHistory()) {
        cutHistory(replica);
      }
    }
  }

  /// Writes empty entries. Values and transaction rows expire only when an entry advances the
  /// shard's time. Empty entries also displace large ones from the log tail that every replica
  /// keeps.
  private static void advance(Replica leader) throws InterruptedException {
    boolean isLogLarge = leader.stats().report().logBytes() > RaftSettings.SEGMENT_BYTES;
    long entries = isLogLarge ? LogRetention.ENTRIES_KEPT_FOR_PEERS + 1 : 1;
    while (entries > 0 && write(leader, Command.Write.NOTHING)) {
      entries--;
    }
  }

  /// Drops old change history by lowering its age limit, and then restores the limit. If the second
  /// write fails, a later call or a reader of the history restores it.
  private void cutHistory(Replica leader) throws InterruptedException {
    for (long ageMs : List.of(HISTORY_KEPT.toMillis(), history.ageMs())) {
      var _ = write(leader, new Command.KeepHistory(0, 0, ageMs, history.bytes()));
    }
  }

  private static boolean write(Replica leader, Command command) throws InterruptedException {
    return leader.write(command, Deadline.in(ENTRY_WITHIN)) instanceof Outcome.Written;
  }
}
