/// The node's metrics for a monitoring system: `ringhold_*` at the management port.
///
/// Events are counted where they happen: [io.ringhold.server.edge] and [io.ringhold.server.raft]
/// have meters of their own, and [EngineMeters] listens to the engine. Each scrape reads the
/// current state ([NodeMeters], [ReplicaMeters]). `docs/reference/metrics.md` explains every
/// metric.
@NullMarked
package io.ringhold.server.metrics;

import org.jspecify.annotations.NullMarked;
