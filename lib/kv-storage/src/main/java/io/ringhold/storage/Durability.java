package io.ringhold.storage;

/// Says when a write to a [LocalStore] is synced to disk.
public enum Durability {
  /// The write is synced to disk before it is acknowledged.
  SYNC,
  /// The write is acknowledged unsynced, and synced within [LocalStoreOptions#syncInterval].
  INTERVAL,
  /// The write is acknowledged once the operating system has it, and no sync is scheduled for it.
  NONE
}
