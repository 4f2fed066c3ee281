package io.ringhold.server.available;

import io.ringhold.available.Request;

/// A request to one replica of a shard of an AVAILABLE keyspace.
///
/// @param epoch the epoch of the shard's replica set, as the sender knows it
public record AvailableShardRequest(ShardId shard, long epoch, Request request) {}
