package io.ringhold.client;

/// The hash of one replica at one log index; equal on all replicas of a shard, or something is
/// badly wrong.
///
/// @param sha256 over keys, values and versions of all live entries, and over the sessions;
///   lower-case hexadecimal
/// @param entries how many live entries there are
public record Digest(String sha256, long entries) {}
