package io.ringhold.server.available;

/// One shard of one AVAILABLE keyspace.
public record ShardId(int keyspaceId, int shard) {}
