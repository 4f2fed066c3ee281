package io.ringhold.server.shard;

/// The Raft log position of a write or read. A session read waits until its replica has applied it.
public record Receipt(int shard, long term, long index) {}
