package io.ringhold.server.transfer;

import io.ringhold.storage.CheckpointDirectory;
import io.ringhold.storage.Shard;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What a [CheckpointProvider] knows of one checkpoint.
final class KeptCheckpoint {
  final String id;
  final String store;

  /// The shard's Raft group id, or null for the checkpoint of a backup.
  final @Nullable UUID group;

  final CheckpointDirectory directory;

  /// The store that the checkpoint was made of, or null if a former process made it.
  final @Nullable Shard source;

  /// The CRC-32C of each file that has been described to a receiver.
  final Map<String, Integer> checksums = new ConcurrentHashMap<>();

  /// The names of the readers. The provider's monitor guards it.
  final Set<String> readers = new HashSet<>();

  final SendProgress progress;
  volatile boolean deleted;
  volatile boolean isUrgent;
  volatile boolean wasReadToEnd;

  private final LongSupplier nanos;
  private volatile long usedAtNanos;

  KeptCheckpoint(
      String id,
      String store,
      @Nullable UUID group,
      CheckpointDirectory directory,
      @Nullable Shard source,
      LongSupplier nanos) {
    this.id = id;
    this.store = store;
    this.group = group;
    this.directory = directory;
    this.source = source;
    this.nanos = nanos;
    progress = new SendProgress(nanos);
    usedAtNanos = nanos.getAsLong();
  }

  long index() {
    return directory.contents().position().index();
  }

  void touch() {
    usedAtNanos = nanos.getAsLong();
  }

  boolean isUnusedFor(Duration time) {
    return nanos.getAsLong() - usedAtNanos > time.toNanos();
  }
}
