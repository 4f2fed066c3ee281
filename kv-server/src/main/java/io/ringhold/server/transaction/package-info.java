/// Operations across shards: the coordinators and resolvers of `kv-txn` (ADR 36), and snapshots
/// (ADR 37).
@NullMarked
package io.ringhold.server.transaction;

import org.jspecify.annotations.NullMarked;
