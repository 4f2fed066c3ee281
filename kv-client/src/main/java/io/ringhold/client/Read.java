package io.ringhold.client;

import java.util.Optional;

/// The result of a get: the entry, if the key exists, and the log position at which it was read.
///
/// @param entry empty when the key does not exist
public record Read(Receipt receipt, Optional<Entry> entry) {}
