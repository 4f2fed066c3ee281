package io.ringhold.client;

import java.time.Instant;
import java.util.Optional;

/// An entry that was read from a [Store]: its key, decoded value, version and expiry.
///
/// @param key without the prefix of the store
/// @param version rises with each write of the key; see [WriteOption#ifVersion]
/// @param expiresAt empty for never
public record Stored<V>(String key, V value, long version, Optional<Instant> expiresAt) {}
