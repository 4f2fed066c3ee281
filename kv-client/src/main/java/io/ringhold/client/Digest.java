package io.ringhold.client;

/// The hash of one replica at one log index. All healthy replicas of a shard have the same hash.
///
/// @param sha256 the hash of the sessions, and of the keys, values and versions of all live
///   entries, in lower-case hexadecimal
/// @param entries how many live entries there are
public record Digest(String sha256, long entries) {}
