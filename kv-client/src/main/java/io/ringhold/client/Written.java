package io.ringhold.client;

/// The result of a write to one key that was applied.
///
/// @param version the version that the value now has
public record Written(Receipt receipt, long version) {}
