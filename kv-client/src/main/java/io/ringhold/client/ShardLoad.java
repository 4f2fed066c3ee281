package io.ringhold.client;

/// How busy a shard was in the last whole minute.
///
/// @param requestsPerSecond the request rate, estimated from a sample
/// @param hot whether it has enough requests to be split for them
/// @param why for people: whether a hot shard is split, or why not; empty for other shards
public record ShardLoad(int shard, long requestsPerSecond, boolean hot, String why) {}
