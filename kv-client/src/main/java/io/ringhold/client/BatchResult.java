package io.ringhold.client;

import java.util.List;

/// The result of a batch that was applied.
///
/// @param receipts one for each shard touched
/// @param versions one for each operation, in their order
public record BatchResult(List<Receipt> receipts, List<Long> versions) {}
