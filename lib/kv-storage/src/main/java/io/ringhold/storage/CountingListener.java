package io.ringhold.storage;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/// Adds up the bytes that the shards of an engine write, and then calls the next listener. Unlike a
/// sum of [ShardStats], its totals stay when a shard closes.
final class CountingListener implements EngineListener {
  private final EngineListener next;
  private final LongAdder flushedBytes = new LongAdder();
  private final LongAdder compactedBytes = new LongAdder();

  CountingListener(EngineListener next) {
    this.next = next;
  }

  long flushedBytes() {
    return flushedBytes.sum();
  }

  long compactedBytes() {
    return compactedBytes.sum();
  }

  @Override
  public void flushed(String shard, LogPosition position, long bytes, Duration took) {
    flushedBytes.add(bytes);
    next.flushed(shard, position, bytes, took);
  }

  @Override
  public void compacted(String shard, int level, long bytes, Duration took) {
    compactedBytes.add(bytes);
    next.compacted(shard, level, bytes, took);
  }

  @Override
  public void failed(String shard, StorageException cause) {
    next.failed(shard, cause);
  }
}
