package io.ringhold.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.replica.LockReport;
import io.ringhold.server.raft.replica.Replica;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Registers the metrics of transactions and snapshots in this node's shards, until it stops.
public final class TransactionMeters implements AutoCloseable {
  private final MeterRegistry registry;
  private final List<Meter> meters;

  public TransactionMeters(MeterRegistry registry, RaftNode raft, IntSupplier pins) {
    this.registry = registry;
    Supplier<Stream<LockReport>> led =
        () ->
            raft.replicas().stream().filter(Replica::leads).map(replica -> replica.stats().locks());
    meters =
        List.of(
            Gauge.builder(
                    "ringhold.transaction.intents",
                    () -> led.get().mapToLong(LockReport::intents).sum())
                .description("Keys that transactions hold in the shards that this node leads.")
                .register(registry),
            Gauge.builder(
                    "ringhold.transaction.intent.age",
                    () -> led.get().mapToLong(LockReport::oldestMs).max().orElse(0) / 1e3)
                .baseUnit("seconds")
                .description("For how long the oldest of those keys has been held.")
                .register(registry),
            FunctionCounter.builder("ringhold.transaction.conflicts", raft, RaftNode::conflicts)
                .description("Writes and steps of transactions that had to wait for a key here.")
                .register(registry),
            Gauge.builder("ringhold.snapshot.pins", pins::getAsInt)
                .description("States of shards that snapshots keep on this node.")
                .register(registry));
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
