package io.ringhold.server.available;

import io.ringhold.available.Request;

/// A request to a replica.
///
/// @param epoch of the asker's set of replicas
public record Ask(ShardId shard, long epoch, Request request) {}
