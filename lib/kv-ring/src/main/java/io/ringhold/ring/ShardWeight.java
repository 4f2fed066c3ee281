package io.ringhold.ring;

/// The size and request load of a shard, by which the nodes are balanced.
///
/// @param bytes the size of each replica
/// @param leading the load on its leader, in requests a second
/// @param following the load on each other replica
public record ShardWeight(long bytes, long leading, long following) {}
