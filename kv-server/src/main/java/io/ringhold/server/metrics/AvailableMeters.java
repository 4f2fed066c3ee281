package io.ringhold.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.available.Gossip;
import io.ringhold.server.available.AvailableNodeReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// Registers the metrics of all AVAILABLE keyspaces together, until the node stops.
public final class AvailableMeters implements AutoCloseable {
  private static final String PREFIX = "ringhold.available.";

  private final MeterRegistry registry;
  private final Supplier<AvailableNodeReport> report;
  private final List<Meter> meters = new ArrayList<>();

  public AvailableMeters(MeterRegistry registry, Supplier<AvailableNodeReport> report) {
    this.registry = registry;
    this.report = report;
    gauge("replicas", "Open replicas on this node.", now -> now.replicas().size());
    gauge(
        "staleness.seconds",
        "Longest time since a replica completed a comparison with all others.",
        now ->
            now.replicas().stream().mapToLong(one -> one.staleness().toMillis()).max().orElse(0)
                / 1e3);
    gauge(
        "nodes.down",
        "Nodes that gossip says are down.",
        now -> Collections.frequency(now.gossip().values(), Gossip.State.DOWN));
    gauge(
        "hints.bytes",
        "Writes kept for replicas that have missed them.",
        AvailableNodeReport::hintBytes);
    counter("hints.dropped", "Hints that were given up.", AvailableNodeReport::hintsDropped);
    counter(
        "read.repairs", "Replicas that a read has found behind.", AvailableNodeReport::readRepairs);
    counter("pulled.keys", "Keys that anti-entropy has fetched.", AvailableNodeReport::keysPulled);
  }

  private void gauge(
      String name, String description, ToDoubleFunction<AvailableNodeReport> figure) {
    meters.add(
        Gauge.builder(PREFIX + name, () -> figure.applyAsDouble(report.get()))
            .description(description)
            .register(registry));
  }

  private void counter(
      String name, String description, ToDoubleFunction<AvailableNodeReport> figure) {
    meters.add(
        FunctionCounter.builder(PREFIX + name, report, source -> figure.applyAsDouble(source.get()))
            .description(description)
            .register(registry));
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
