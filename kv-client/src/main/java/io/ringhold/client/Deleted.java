package io.ringhold.client;

/// The result of a delete that was applied.
///
/// @param version the version of the deletion itself
/// @param existed whether there was a value to remove
public record Deleted(Receipt receipt, long version, boolean existed) {}
