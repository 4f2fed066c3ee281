/// Transactions across shards: two workloads in a keyspace of their own, their history of
/// [io.ringhold.verify.txn.TxnRecord]s, and pure checkers of it.
@NullMarked
package io.ringhold.verify.txn;

import org.jspecify.annotations.NullMarked;
