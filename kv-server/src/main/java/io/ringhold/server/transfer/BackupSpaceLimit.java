package io.ringhold.server.transfer;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Ends backups before the disk space that they keep stops a write or a copy, or fills the disk.
///
/// A backup keeps the tables that compactions replace while it runs. It is ended only if that
/// helps, so a disk that is full for another reason can still be backed up.
public final class BackupSpaceLimit {
  /// How often [#poll] should run: as often as the free space is measured.
  public static final Duration POLL_EVERY = Duration.ofMillis(250);

  private static final Logger LOG = System.getLogger(BackupSpaceLimit.class.getName());

  /// Backups may keep this much on any disk. It is about two tables.
  private static final long PINNED_BYTES_ALLOWED = 16L << 20;

  /// With this much space above a threshold, the disk does not reach it between two polls.
  private static final long HEADROOM_BYTES = 1L << 30;

  /// Backups that keep little need less headroom, so that they can run on a nearly full disk: this
  /// multiple of what they keep. It leaves time to react while a compaction writes at full speed.
  private static final int HEADROOM_FACTOR = 4;

  /// The backup of one replica.
  public interface Backup {
    /// Returns the disk space that would be freed without this backup.
    Pinned pinned();

    /// Frees that space before it returns, and makes the backup's calls fail with `reason`.
    void end(String reason);
  }

  /// @param tableBytes the sizes of the tables that the store no longer has, by their ids
  /// @param deadBytes the dead entries in its other tables, which a full disk would have rewritten
  public record Pinned(int shard, Map<UUID, Long> tableBytes, long deadBytes) {}

  private record Open(Backup backup, Pinned pinned, long bytes) {}

  /// The sum of several [Pinned]. Two backups of one shard keep much the same, which counts once.
  private record Total(long tableBytes, long deadBytes) {
    static Total of(Stream<Pinned> backups) {
      Map<UUID, Long> tables = new HashMap<>();
      Map<Integer, Long> deadByShard = new HashMap<>();
      backups.forEach(pinned -> {
        tables.putAll(pinned.tableBytes());
        deadByShard.put(pinned.shard(), pinned.deadBytes());
      });
      return new Total(sum(tables), sum(deadByShard));
    }

    private static long sum(Map<?, Long> bytes) {
      return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    long bytes() {
      return tableBytes + deadBytes;
    }
  }

  private final CopySpace space;
  private final Set<Backup> backups = ConcurrentHashMap.newKeySet();

  public BackupSpaceLimit(CopySpace space) {
    this.space = space;
  }

  public void add(Backup backup) {
    backups.add(backup);
  }

  public void remove(Backup backup) {
    backups.remove(backup);
  }

  /// Ends as many backups as the disk requires, beginning with the one that keeps the most.
  public void poll() {
    if (backups.isEmpty()) {
      return;
    }
    CopySpace.Room room = space.takeRoom();
    if (room.lackingBytes() == 0
        && room.freeBytes() - Math.max(room.reserveBytes(), CopySpace.FREE_BYTES_MIN)
            >= HEADROOM_BYTES) {
      return; // Finding the pinned tables takes time in a large shard.
    }
    List<Open> open = new ArrayList<>();
    for (Backup backup : backups) {
      Pinned pinned = backup.pinned();
      open.add(new Open(backup, pinned, Total.of(Stream.of(pinned)).bytes()));
    }
    open.sort(Comparator.comparingLong(Open::bytes));
    Total all = total(open);
    for (Total kept = all; isHarmful(kept, all.bytes() - kept.bytes(), room); kept = total(open)) {
      end(open.removeLast(), room);
    }
  }

  private static Total total(List<Open> open) {
    return Total.of(open.stream().map(Open::pinned));
  }

  /// Whether backups must not keep this much, after others have freed `freedBytes` of the disk.
  private static boolean isHarmful(Total kept, long freedBytes, CopySpace.Room room) {
    long free = room.freeBytes() + freedBytes;
    long aboveReserve = free - room.reserveBytes();
    long lacking = room.lackingBytes() - freedBytes;
    // Dead entries take no further space, and the fullest disks have no room to rewrite them.
    boolean fillsDisk = isTooNear(free - CopySpace.FREE_BYTES_MIN, kept.tableBytes());
    boolean stopsWrites = isTooNear(aboveReserve, kept.bytes()) && aboveReserve + kept.bytes() >= 0;
    boolean stopsCopy = lacking > 0 && lacking <= kept.tableBytes();
    return fillsDisk || stopsWrites || stopsCopy;
  }

  /// Whether the space that is left above a threshold is too little for backups that keep so much.
  private static boolean isTooNear(long leftBytes, long keptBytes) {
    return keptBytes > PINNED_BYTES_ALLOWED
        && leftBytes < Math.min(HEADROOM_FACTOR * keptBytes, HEADROOM_BYTES);
  }

  private void end(Open open, CopySpace.Room room) {
    String reason =
        ("the backup of shard %d was ended, because it kept %d MiB of replaced or deleted data on a disk with %d MiB free."
                + " No data is lost. Run it again, faster (--rate) or while less is written, or enlarge the disk")
            .formatted(
                open.pinned().shard(),
                Math.ceilDiv(open.bytes(), 1 << 20),
                Math.max(0, room.freeBytes()) >> 20);
    LOG.log(Level.WARNING, "{0}", reason);
    remove(open.backup());
    open.backup().end(reason);
  }
}
