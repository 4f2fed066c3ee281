package io.ringhold.storage.sstable;

import io.ringhold.storage.sstable.CacheSlots.Cached;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;

/// The cache of verified blocks, index pages and filter pages of all shards, bounded in bytes. It
/// evicts by S3-FIFO (Yang and others 2023): new entries pass through a small queue, and reach the
/// large one only if they are read again, there or soon after eviction. So a full scan evicts
/// nothing that is in use. Pages stay longer than blocks: see [CacheSlots#afterUse]. The block of a
/// client's get must also pass [#admitOrRecordMiss].
public final class BlockCache {
  private static final int SMALL_SHARE = 10;
  private static final int USES_TO_STAY = 2;

  private final long bytesMax;
  private final Queue<Cached> small = new ArrayDeque<>();
  private final Queue<Cached> large = new ArrayDeque<>();

  /// Maps the identity of each entry that was recently refused, or evicted from the small queue, to
  /// its size. The oldest are dropped once their sizes add up to more than the cache's capacity.
  private final SequencedMap<Long, Long> ghosts = new LinkedHashMap<>();

  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private long smallBytes;
  private long largeBytes;
  private long ghostBytes;
  private long droppedBytes;

  public BlockCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public synchronized long bytes() {
    return smallBytes + largeBytes;
  }

  /// Returns the number of cache hits. Hits and misses count data blocks only.
  public long hits() {
    return hits.sum();
  }

  public long misses() {
    return misses.sum();
  }

  void hit() {
    hits.increment();
  }

  void missed() {
    misses.increment();
  }

  /// Whether an entry is small enough to be cached: at most a quarter of the cache's capacity.
  boolean wants(Cached cached) {
    return cached.bytes() <= bytesMax / 4;
  }

  /// Returns whether to cache a block that may never be read again: only if there is room, or if it
  /// is among the [#ghosts]. A refused block becomes a ghost, and is admitted on its next miss.
  /// Without this rule, random gets on a large node would replace the whole cache every few
  /// seconds, and each garbage collection would spend most of its pause on copying those blocks.
  synchronized boolean admitOrRecordMiss(Cached cached) {
    if (hasRoom() || ghosts.containsKey(cached.identity())) {
      return true;
    }
    addGhost(cached);
    return false;
  }

  synchronized void add(Cached cached) {
    if (ghosts.remove(cached.identity()) instanceof Long bytes) {
      ghostBytes -= bytes;
      addUsed(cached);
    } else {
      small.add(cached);
      smallBytes += cached.bytes();
      shrink();
    }
  }

  /// Whether the cache is less than 15/16 full, so that a block is unlikely to cause an eviction.
  synchronized boolean hasRoom() {
    return smallBytes + largeBytes < bytesMax / 16 * 15;
  }

  /// Adds an entry that is known to be in demand to the main queue, skipping the probationary one.
  synchronized void addUsed(Cached cached) {
    large.add(cached);
    largeBytes += cached.bytes();
    shrink();
  }

  /// Records that this many cached bytes belonged to a table that has closed. Such entries are
  /// purged from the queues once they add up to 1/16 of the cache, as a purge visits every entry.
  synchronized void dropped(long bytes) {
    droppedBytes += bytes;
    if (droppedBytes > bytesMax / 16) {
      droppedBytes = 0;
      smallBytes = sweep(small);
      largeBytes = sweep(large);
    }
  }

  private static long sweep(Queue<Cached> queue) {
    queue.removeIf(cached -> !cached.isThere());
    return queue.stream().mapToLong(Cached::bytes).sum();
  }

  private void shrink() {
    while (smallBytes + largeBytes > bytesMax) {
      if (smallBytes * SMALL_SHARE > bytesMax || large.isEmpty()) {
        shrinkSmall();
      } else {
        shrinkLarge();
      }
    }
  }

  private void shrinkSmall() {
    var oldest = small.remove();
    smallBytes -= oldest.bytes();
    if (!oldest.isThere()) {
      return;
    }
    if (oldest.uses() >= USES_TO_STAY) {
      oldest.uses(0);
      large.add(oldest);
      largeBytes += oldest.bytes();
    } else {
      oldest.leave();
      addGhost(oldest);
    }
  }

  private void addGhost(Cached cached) {
    if (ghosts.putIfAbsent(cached.identity(), cached.bytes()) == null) {
      ghostBytes += cached.bytes();
    }
    while (ghostBytes > bytesMax) {
      ghostBytes -= ghosts.pollFirstEntry().getValue();
    }
  }

  private void shrinkLarge() {
    var oldest = large.remove();
    if (oldest.isThere() && oldest.uses() > 0) {
      oldest.uses(oldest.uses() - 1);
      large.add(oldest);
    } else {
      largeBytes -= oldest.bytes();
      oldest.leave();
    }
  }
}
