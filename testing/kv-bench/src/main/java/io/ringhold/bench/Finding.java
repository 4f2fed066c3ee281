package io.ringhold.bench;

/// The result of one benchmark scenario, such as failover or overload, as text and as JSON.
sealed interface Finding
    permits Failover,
        SnapshotCost,
        RollingRestart,
        Overload,
        PairedRatio,
        Locks,
        WarmUp,
        ScalingRow,
        LargeResult,
        DiskResult {
  String line();

  String json();
}
