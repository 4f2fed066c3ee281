package io.ringhold.ring;

/// What a shard costs the nodes that hold it.
///
/// @param bytes of each replica
/// @param leading the load on its leader, in requests a second
/// @param following the load on each other replica
public record Weight(long bytes, long leading, long following) {}
