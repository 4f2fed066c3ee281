package io.ringhold.server.transfer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Asks that a shard's log be kept after a checkpoint, so that its reader can go on from the log.
///
/// @param index the last log index that the checkpoint holds
/// @param remaining the estimated time until its slowest active reader has all of it; null if
///   nobody has read from it in the last few seconds, or the rate is not known yet
public record LogHold(long index, @Nullable Duration remaining) {}
