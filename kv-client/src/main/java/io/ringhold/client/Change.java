package io.ringhold.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A put or a delete that a [Watch] has seen.
///
/// @param value null for a delete
/// @param expiresAt null for never. No further change is reported when the value expires
/// @param oldValue null if the key did not exist, or the watch did not ask for old values
/// @param oldValueUnknown whether the old value was asked for, but the shard has not recorded it
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public record Change(
    byte[] key,
    byte @Nullable [] value,
    long version,
    Instant writtenAt,
    @Nullable Instant expiresAt,
    byte @Nullable [] oldValue,
    boolean oldValueUnknown) {}
