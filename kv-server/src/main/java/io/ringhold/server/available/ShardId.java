package io.ringhold.server.available;

/// Identifies one shard of an AVAILABLE keyspace.
public record ShardId(int keyspaceId, int shard) {}
