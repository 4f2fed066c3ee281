package io.ringhold.txn;

import io.ringhold.bytes.Bytes;

/// What a key holds.
public record Value(Bytes bytes, long version) {}
