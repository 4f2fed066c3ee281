package io.ringhold.client;

/// The result of an increment that was applied.
///
/// @param number what the key held right after it
public record Incremented(Receipt receipt, long version, long number) {}
