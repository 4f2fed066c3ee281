/// What spans shards: it runs the coordinators and resolvers of `kv-txn` (ADR 36), and takes
/// snapshots (ADR 37).
@NullMarked
package io.ringhold.server.transaction;

import org.jspecify.annotations.NullMarked;
