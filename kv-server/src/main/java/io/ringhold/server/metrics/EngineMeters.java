package io.ringhold.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.StorageException;
import java.time.Duration;

/// Records the times and failures of flushes and compactions for all shards together, then calls
/// the next listener.
public final class EngineMeters implements EngineListener {
  private final EngineListener next;
  private final Timer flushes;
  private final Timer compactions;
  private final Counter failures;

  public EngineMeters(MeterRegistry registry, EngineListener next) {
    this.next = next;
    this.flushes =
        Timer.builder("ringhold.storage.flush")
            .description("Memtables written to tables.")
            .register(registry);
    this.compactions =
        Timer.builder("ringhold.storage.compaction")
            .description("Merges and moves of tables.")
            .register(registry);
    this.failures =
        Counter.builder("ringhold.storage.failures")
            .description("Background work that failed; a full disk counts at each try.")
            .register(registry);
  }

  @Override
  public void flushed(String shard, LogPosition position, long bytes, Duration took) {
    flushes.record(took);
    next.flushed(shard, position, bytes, took);
  }

  @Override
  public void compacted(String shard, int level, long bytes, Duration took) {
    compactions.record(took);
    next.compacted(shard, level, bytes, took);
  }

  @Override
  public void failed(String shard, StorageException cause) {
    failures.increment();
    next.failed(shard, cause);
  }
}
