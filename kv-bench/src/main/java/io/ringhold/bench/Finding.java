package io.ringhold.bench;

/// What a store did under one kind of stress.
sealed interface Finding permits Failover, Roll, Overload, PairedRatio, Locks, WarmUp, ScalingRow {
  /// For people.
  String line();

  /// One object.
  String json();
}
