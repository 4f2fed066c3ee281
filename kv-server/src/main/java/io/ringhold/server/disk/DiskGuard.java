package io.ringhold.server.disk;

import io.ringhold.server.shard.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Refuses writes while the disk is nearly full, long before the Raft log or a flush would run out
/// of space.
///
/// Below the low watermark an administrator should act, and below the critical one no data is
/// added. At the critical one a [Ballast] file is deleted, so that compaction has room to work.
/// Until the file is back, that watermark is higher by its size, or writes would take the room.
public final class DiskGuard {
  static final Duration POLL_EVERY = Duration.ofMillis(250);

  /// Free space counts as low below this multiple of the reserve, `freeBytesMin`.
  private static final int LOW = 4;

  /// The free space below which read-only transactions are refused, to leave room for deletes.
  private static final long TEMPORARY_FLOOR_BYTES = 64L << 20;

  private static final long DELETES_FLOOR_BYTES_MIN = 24L << 20;

  /// The ballast file is this much larger than the free space that deletes require, so that they
  /// also work on a disk that something else has filled.
  private static final long BALLAST_MARGIN_BYTES = 8L << 20;

  /// The level of free disk space, relative to the low and critical watermarks.
  public enum Level {
    ENOUGH,
    LOW,
    CRITICAL
  }

  private final Path root;
  private final FileStore disk;
  private final long freeBytesMin;

  /// The free space below which deletes are refused, so that a memtable can still be flushed and a
  /// table rewritten.
  private final long deletesFloorBytes;

  private final Ballast ballast;
  private final Ballast startBallast;
  private volatile long freeBytes;
  private volatile long polledAtNanos = System.nanoTime();

  /// @param freeBytesMin the reserve: with less free space, [DiskUse#GROWS] is refused
  /// @param memtableBytes the size of a full memtable
  public DiskGuard(Path root, long freeBytesMin, long memtableBytes) throws IOException {
    this(root, Files.getFileStore(root), freeBytesMin, memtableBytes);
  }

  DiskGuard(Path root, FileStore disk, long freeBytesMin, long memtableBytes) throws IOException {
    this.root = root;
    this.disk = disk;
    this.freeBytesMin = freeBytesMin;
    this.deletesFloorBytes = Math.max(DELETES_FLOOR_BYTES_MIN, memtableBytes);
    this.ballast = new Ballast(root, deletesFloorBytes + BALLAST_MARGIN_BYTES);
    this.startBallast = Ballast.forStart(root);
    this.freeBytes = disk.getUsableSpace();
  }

  /// Deletes the space-reserving files if the disk is too full for a start. Call it before writing.
  public void makeRoomToStart() throws IOException {
    if (level() == Level.CRITICAL) {
      ballast.release();
      poll();
    }
    if (freeBytes < TEMPORARY_FLOOR_BYTES) {
      startBallast.release();
      poll();
    }
  }

  /// Returns the refusal of a request of this kind, or null if the disk has room for it.
  public @Nullable Refusal refusal(String node, DiskUse use) {
    if (admits(use)) {
      return null;
    }
    String remedy =
        admits(DiskUse.FREES) ? "Delete keys" : "Wait while the node frees space, drop a keyspace";
    return Refusal.of(
        Refusal.Reason.DISK_FULL,
        "node %s has %d MiB free on the disk of %s and takes no %s below %d MiB; not applied, nothing is lost. %s or enlarge the disk; writes go on by themselves"
            .formatted(node, freeBytes >> 20, root, use.requests(), floorBytes(use) >> 20, remedy));
  }

  public boolean admits(DiskUse use) {
    return freeBytes() >= floorBytes(use);
  }

  private long floorBytes(DiskUse use) {
    return switch (use) {
      case GROWS -> criticalBytes();
      case TEMPORARY -> Math.min(freeBytesMin, TEMPORARY_FLOOR_BYTES);
      case FREES -> Math.min(freeBytesMin, deletesFloorBytes);
    };
  }

  /// Whether the last poll found room for new data. It does not ask the disk, which may hang.
  public boolean hadRoom() {
    return hadRoom(DiskUse.GROWS);
  }

  public boolean hadRoom(DiskUse use) {
    return freeBytes >= floorBytes(use);
  }

  /// Returns the free bytes at the last poll minus [#criticalBytes]. The result can be negative.
  public long spareBytes() {
    return freeBytes - criticalBytes();
  }

  public Level level() {
    long free = freeBytes();
    return free < criticalBytes()
        ? Level.CRITICAL
        : free / LOW < freeBytesMin ? Level.LOW : Level.ENOUGH;
  }

  /// With less free space than this, the node takes no new data.
  public long criticalBytes() {
    return freeBytesMin == 0 || ballast.isThere()
        ? freeBytesMin
        : Math.max(freeBytesMin, freeBytesMin + ballast.bytes());
  }

  /// Writes the missing files that hold space for emergencies, if that leaves the disk well above
  /// its minimum of free space. With a minimum of 0 it writes none, as nothing would delete them.
  void fillBallast() throws IOException {
    if (freeBytesMin > 0
        && freeBytes() - freeBytesMin >= 2 * ballast.bytes() + Ballast.START_BYTES) {
      ballast.fill();
      startBallast.fill();
    }
  }

  Ballast ballast() {
    return ballast;
  }

  public long freeBytes() {
    if (System.nanoTime() - polledAtNanos >= POLL_EVERY.toNanos()) {
      poll();
    }
    return freeBytes;
  }

  void poll() {
    polledAtNanos = System.nanoTime();
    ballast.poll();
    startBallast.poll();
    try {
      freeBytes = disk.getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long totalBytes() {
    try {
      return disk.getTotalSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
