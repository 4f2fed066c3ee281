/// How a shard's state gets from one node to another: as the files of a checkpoint.
///
/// [CheckpointProvider] is the side that gives: it keeps a hard-linked copy of the store for as
/// long as somebody reads it. [CheckpointFetch] is the side that takes: it brings what it lacks
/// into a [CheckpointStaging] directory, where all that has arrived survives a break.
/// [CheckpointStaging#commit] is the moment from which the new state counts; until then a crash
/// leaves the old one. [SourceChoice] decides where an interrupted copy goes on, and [CopySpace]
/// whether a copy fits on the disk.
@NullMarked
package io.ringhold.server.transfer;

import org.jspecify.annotations.NullMarked;
