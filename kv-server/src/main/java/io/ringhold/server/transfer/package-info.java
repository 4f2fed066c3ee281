/// Transfers a shard's state from one node to another, as the files of a checkpoint.
///
/// On the sender, [CheckpointProvider] keeps a hard-linked copy of the store while it has readers.
/// On the receiver, [CheckpointFetch] downloads the missing files into a [CheckpointStaging]
/// directory, where they survive an interruption. Until [CheckpointStaging#commit], a crash leaves
/// the old state. [SourceChoice] decides where an interrupted copy goes on, and [CopySpace] whether
/// a copy fits on the disk.
///
/// A backup reads checkpoints too. A [ReplicaBackup] is what a node keeps for it of one shard, and
/// [BackupSpaceLimit] ends it when the disk needs the space.
@NullMarked
package io.ringhold.server.transfer;

import org.jspecify.annotations.NullMarked;
