package io.ringhold.client;

/// The Raft log position of a read or write. [ReadLevel.Session] reads at least this state.
public record Receipt(int shard, long term, long index) {}
