package io.ringhold.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ReplicaReport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineStats;
import io.ringhold.storage.ShardStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// Registers the node-wide gauges for replicas, storage and disk, until the node stops.
public final class NodeMeters implements AutoCloseable {
  private static final String REPLICAS = "ringhold.node.replicas";
  private static final int LEVELS = 7;
  private static final Duration ONE_SCRAPE = Duration.ofMillis(500);

  private final MeterRegistry registry;
  private final ReplicaMeters replicas;
  private final List<Meter> meters = new ArrayList<>();

  public NodeMeters(MeterRegistry registry, RaftNode raft, Engine engine, DiskGuard disk) {
    this.registry = registry;
    this.replicas =
        new ReplicaMeters(
            registry,
            () -> raft.replicas().stream().map(replica -> replica.stats().report()).toList(),
            ONE_SCRAPE);
    shards(raft);
    tables();
    memory(raft, engine);
    written(engine, "flush", EngineStats::flushedBytes);
    written(engine, "compaction", EngineStats::compactedBytes);
    diskReads(engine);
    disk(disk);
  }

  /// Reads the replica count gauge for its side effect, which adds and removes per-replica gauges.
  public static void followReplicas(MeterRegistry registry) {
    registry.find(REPLICAS).gauges().forEach(Gauge::value);
  }

  private void shards(RaftNode raft) {
    gauge(
        "ringhold.leases",
        "Leases in the shards that this node leads.",
        () ->
            raft.replicas().stream()
                .filter(Replica::leads)
                .mapToInt(replica -> replica.stats().leases())
                .sum());
    gauge(REPLICAS, "Replicas on this node.", () -> replicas.reports().size());
    Predicate<ReplicaReport> leads = report -> report.role() == ReplicaReport.Role.LEADER;
    gauge(
        "ringhold.node.leaderships",
        "Shards that this node leads.",
        () -> replicas.reports().stream().filter(leads).count());
    gauge(
        "ringhold.node.quarantined",
        "Shards that this node should serve and does not.",
        () -> raft.locals().quarantined().size());
    gauge(
        "ringhold.node.damaged",
        "Replicas on this node that have to be replaced.",
        () -> raft.locals().damaged().size());
    meters.add(
        Gauge.builder("ringhold.node.clock.ahead", () -> raft.clockAhead().toMillis() / 1_000.0)
            .baseUnit("seconds")
            .description("How far this node's clock is ahead of most others; 0 when it is right.")
            .register(registry));
    bytes(
        "ringhold.transfer.sent",
        "Shard state that this node has sent to others since its start.",
        () -> raft.transfers().checkpoints().bytesSent());
    bytes(
        "ringhold.transfer.received",
        "Shard state that this node has received from others since its start.",
        () -> raft.transfers().bytesReceived());
  }

  private void tables() {
    for (int level = 0; level < LEVELS; level++) {
      int at = level;
      meters.add(
          Gauge.builder("ringhold.storage.tables", () -> sum(at, ShardStats.Level::tables))
              .description("Tables, all shards together.")
              .tag("level", Integer.toString(level))
              .register(registry));
      meters.add(
          Gauge.builder("ringhold.storage.tables.size", () -> sum(at, ShardStats.Level::bytes))
              .baseUnit("bytes")
              .description("Size of the tables, all shards together.")
              .tag("level", Integer.toString(level))
              .register(registry));
    }
  }

  private long sum(int level, ToLongFunction<ShardStats.Level> figure) {
    return replicas.reports().stream()
        .mapToLong(report -> figure.applyAsLong(report.store().levels().get(level)))
        .sum();
  }

  private void memory(RaftNode raft, Engine engine) {
    bytes(
        "ringhold.storage.memtables",
        "Heap that the memtables take, estimated.",
        () -> engine.stats().memtableBytes());
    bytes("ringhold.storage.cache", "Block cache.", () -> engine.stats().cacheBytes());
    cacheReads(engine, "hit", EngineStats::cacheHits);
    cacheReads(engine, "miss", EngineStats::cacheMisses);
    gauge(
        "ringhold.storage.pressure",
        "How near the most loaded shard is to refusing writes, from 0 to 1.",
        () -> raft.replicas().stream().mapToDouble(Replica::pressure).max().orElse(0));
  }

  private void cacheReads(Engine engine, String result, ToDoubleFunction<EngineStats> figure) {
    ToDoubleFunction<Engine> reads = source -> figure.applyAsDouble(source.stats());
    meters.add(
        FunctionCounter.builder("ringhold.storage.cache.reads", engine, reads)
            .description("Blocks asked of the block cache.")
            .tag("result", result)
            .register(registry));
  }

  private void written(Engine engine, String work, ToDoubleFunction<EngineStats> figure) {
    ToDoubleFunction<Engine> bytes = source -> figure.applyAsDouble(source.stats());
    meters.add(
        FunctionCounter.builder("ringhold.storage.written", engine, bytes)
            .baseUnit("bytes")
            .description("Size of the tables written in the background.")
            .tag("work", work)
            .register(registry));
  }

  private void diskReads(Engine engine) {
    meters.add(
        FunctionTimer.builder(
                "ringhold.storage.disk.wait",
                engine,
                source -> source.stats().diskReads().waits(),
                source -> source.stats().diskReads().waitNanos(),
                TimeUnit.NANOSECONDS)
            .description("Reads for requests that waited for the disk, and their time.")
            .register(registry));
    gauge(
        "ringhold.storage.disk.reads.in.flight",
        "Reads for requests that wait for the disk now.",
        () -> engine.stats().diskReads().inFlight());
    meters.add(
        FunctionCounter.builder(
                "ringhold.storage.disk.reads.refused",
                engine,
                source -> source.stats().diskReads().refused())
            .description("Reads that were refused, because too many waited for the disk.")
            .register(registry));
  }

  private void disk(DiskGuard disk) {
    bytes("ringhold.disk.free", "Free space on the data disk.", disk::freeBytes);
    gauge(
        "ringhold.disk.level",
        "Room on the data disk: 0 enough, 1 low, 2 critical.",
        () ->
            switch (disk.level()) {
              case ENOUGH -> 0;
              case LOW -> 1;
              case CRITICAL -> 2;
            });
    bytes("ringhold.disk.total", "Size of the data disk.", disk::totalBytes);
  }

  private void bytes(String name, String description, Supplier<Number> value) {
    meters.add(
        Gauge.builder(name, value).baseUnit("bytes").description(description).register(registry));
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    meters.add(Gauge.builder(name, value).description(description).register(registry));
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
    replicas.close();
  }
}
