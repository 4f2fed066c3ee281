/// Backup and restore. They run outside of the nodes, and use the admin API (ADR 21).
///
/// [Backup] copies checkpoints into a [Repository], and [LogShipper] copies the changes behind
/// them. [Replay] rebuilds a moment from both in a scratch directory, and [Restore] writes that to
/// a cluster, through the [BulkWriter] that `kv load` uses too.
@NullMarked
package io.ringhold.backup;

import org.jspecify.annotations.NullMarked;
