package io.ringhold.client;

import java.util.List;

/// The result of a [Txn] that has committed.
///
/// @param transaction its id, as [Watch#transactionOf] tells it
/// @param reads one for each read, in their order
/// @param versions one for each write, in their order
/// @param existed one for each write: whether the key of a delete existed
/// @param receipts one for each shard that has answered
public record TxnResult(
    String transaction,
    List<Read> reads,
    List<Long> versions,
    List<Boolean> existed,
    List<Receipt> receipts) {}
