package io.ringhold.server.transfer;

import io.ringhold.server.disk.DirectoryTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// Shares a node's free disk space among its downloads, so that only copies that fit begin.
public final class CopySpace {
  /// The free space that every copy must leave, because a Raft log needs as much to be opened.
  static final long FREE_BYTES_MIN = 64L << 20;

  private final LongSupplier freeBytes;
  private final LongSupplier reserveBytes;

  /// The bytes that the running copies have yet to write.
  private long claimedBytes;

  /// The bytes that the last refused copy lacked, or 0 if [#takeRoom] has reported that.
  private long lackingBytes;

  /// @param reserveBytes with less free space the node takes no writes
  public CopySpace(LongSupplier freeBytes, LongSupplier reserveBytes) {
    this.freeBytes = freeBytes;
    this.reserveBytes = reserveBytes;
  }

  /// The size of a copy. `bytesMissing` is the part of it that is not on this disk yet.
  public record Need(long bytesMissing, long bytesTotal) {}

  /// Thrown when a copy does not fit on the disk.
  public static final class NoRoom extends IOException {
    private static final long serialVersionUID = 1;

    private final transient Need need;

    private NoRoom(Need need, String message) {
      super(message);
      this.need = need;
    }

    public Need need() {
      return need;
    }
  }

  /// The free space of the disk, and the claims on it.
  ///
  /// @param freeBytes the space that is free once the running copies have ended
  /// @param reserveBytes with less free space the node takes no writes
  /// @param lackingBytes the bytes that a copy has lacked since the last time, or 0
  record Room(long freeBytes, long reserveBytes, long lackingBytes) {}

  /// Returns the room on the disk. It reports each refusal of a copy only once.
  synchronized Room takeRoom() {
    var room =
        new Room(freeBytes.getAsLong() - claimedBytes, reserveBytes.getAsLong(), lackingBytes);
    lackingBytes = 0;
    return room;
  }

  /// Whether the free disk space is below the reserve that the node needs to accept writes.
  boolean isShort() {
    return freeBytes.getAsLong() < reserveBytes.getAsLong();
  }

  /// Whether a download of `bytes` would pass [#require] if no other download were running.
  public boolean fitsAlone(long bytes, boolean mayUseReserve) {
    return bytes <= freeBytes.getAsLong() - keptFree(mayUseReserve);
  }

  /// Returns the size of a directory's files without those that have another link, as tables do
  /// after a split or during a backup. Returns 0 if that cannot be told now.
  public static long freedByDeleting(Path directory) {
    try {
      long bytes = 0;
      for (Path file : DirectoryTrees.children(directory)) {
        bytes += Files.getAttribute(file, "unix:nlink").equals(1) ? Files.size(file) : 0;
      }
      return bytes;
    } catch (IOException | UnsupportedOperationException _) {
      return 0;
    }
  }

  public synchronized boolean isClaimed() {
    return claimedBytes > 0;
  }

  /// Throws unless the missing bytes fit beside the running downloads and the disk's reserve. An
  /// urgent copy (`mayUseReserve`) need only leave 64 MiB free; others fail if the disk fills up.
  public synchronized void require(Need need, boolean mayUseReserve) throws NoRoom {
    long free = freeBytes.getAsLong();
    long keptFree = keptFree(mayUseReserve);
    long forOthers = mayUseReserve ? 0 : claimedBytes;
    long spare = free - keptFree - forOthers;
    if (need.bytesMissing() > spare) {
      lackingBytes = need.bytesMissing() - spare;
      throw new NoRoom(
          need,
          ("the disk lacks %d MiB for the copy: it takes %d MiB, and of %d MiB free, %d MiB are reserved%s."
                  + " The other replicas have the data. Enlarge the disk, or delete keys")
              .formatted(
                  mebibytes(need.bytesMissing() - spare),
                  mebibytes(need.bytesMissing()),
                  free >> 20,
                  mebibytes(keptFree),
                  forOthers == 0
                      ? ""
                      : " and %d MiB are for other copies".formatted(mebibytes(forOthers))));
    }
  }

  /// Reserves disk space for a copy until the claim is closed, or throws as [#require] does.
  synchronized Claim claim(Need need, boolean mayUseReserve) throws NoRoom {
    require(need, mayUseReserve);
    claimedBytes += need.bytesMissing();
    return new Claim(need.bytesMissing());
  }

  private long keptFree(boolean mayUseReserve) {
    return mayUseReserve ? FREE_BYTES_MIN : Math.max(FREE_BYTES_MIN, reserveBytes.getAsLong());
  }

  private static long mebibytes(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20);
  }

  /// The room that one running copy still needs.
  final class Claim implements AutoCloseable {
    private long bytes;

    private Claim(long bytes) {
      this.bytes = bytes;
    }

    /// Throws if the next file no longer fits, because other writers have filled the disk.
    void requireRoomFor(CheckpointFile file) throws IOException {
      long free = freeBytes.getAsLong();
      if (free - FREE_BYTES_MIN < file.bytes()) {
        throw new IOException(
            "the disk has filled up during the copy, and has %d MiB free".formatted(free >> 20));
      }
    }

    void written(long writtenBytes) {
      synchronized (CopySpace.this) {
        long released = Math.min(bytes, writtenBytes);
        bytes -= released;
        claimedBytes -= released;
      }
    }

    @Override
    public void close() {
      written(Long.MAX_VALUE);
    }
  }
}
