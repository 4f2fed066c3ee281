package io.ringhold.server.available;

import io.ringhold.available.Request;

/// A request to one replica of a shard of an AVAILABLE keyspace.
///
/// @param epoch of the asker's set of replicas
public record AvailableShardRequest(ShardId shard, long epoch, Request request) {}
