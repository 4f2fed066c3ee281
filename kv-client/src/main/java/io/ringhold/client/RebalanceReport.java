package io.ringhold.client;

/// The moves, splits and leader changes that a rebalance has planned, or would plan in a dry run.
///
/// @param leaders how many shards get another preferred leader, which needs no move
/// @param note for people: what the sizes and loads of the shards call for, or why they were not
///   compared; may be empty
public record RebalanceReport(Move.Plan plan, int leaders, String note) {}
