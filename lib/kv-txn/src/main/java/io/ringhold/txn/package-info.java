/// Transactions across shards: no clock, randomness, threads or I/O.
///
/// Each replica of a shard has a [Participant], which applies the [TxnLogCommand]s of its log to
/// [TxnStorage]. The node that a client asks runs a [Coordinator], and any node can run a
/// [TxnResolver] to finish what a coordinator has left. A shell carries out their [TxnAction]s, and
/// calls each from one thread at a time. ADR 36 says why this is safe, and what else the shell must
/// do.
@NullMarked
package io.ringhold.txn;

import org.jspecify.annotations.NullMarked;
