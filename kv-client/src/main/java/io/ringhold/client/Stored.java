package io.ringhold.client;

import java.time.Instant;
import java.util.Optional;

/// An entry of a [Store].
///
/// @param key without the prefix of the store
/// @param version rises with each write of the key; see [WriteOption#ifVersion]
/// @param expiresAt empty for never
public record Stored<V>(String key, V value, long version, Optional<Instant> expiresAt) {}
