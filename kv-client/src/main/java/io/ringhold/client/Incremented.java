package io.ringhold.client;

/// An increment that took place.
///
/// @param number what the key held right after it
public record Incremented(Receipt receipt, long version, long number) {}
