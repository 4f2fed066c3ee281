package io.ringhold.storage;

import io.ringhold.storage.manifest.DurableState;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.memtable.Memtable;
import org.jspecify.annotations.Nullable;

/// A memtable that waits for its flush, with the log position and metadata that the flush will
/// record in the manifest.
final class SealedMemtable {
  private final Memtable memtable;
  private final DurableState state;

  /// The manifest edit for the tables already written, kept so that a flush whose commit found the
  /// disk full need not write them again. One flush at a time uses it.
  private @Nullable VersionEdit edit;

  SealedMemtable(Memtable memtable, DurableState state) {
    this.memtable = memtable;
    this.state = state;
  }

  Memtable memtable() {
    return memtable;
  }

  DurableState state() {
    return state;
  }

  LogPosition position() {
    return LogPosition.of(state);
  }

  @Nullable VersionEdit edit() {
    return edit;
  }

  void written(VersionEdit edit) {
    this.edit = edit;
  }
}
