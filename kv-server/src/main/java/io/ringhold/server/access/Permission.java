package io.ringhold.server.access;

/// What a role may let its users do.
public enum Permission {
  /// Read keys. What tells whether a key exists needs it too: a condition, or a delete.
  READ(true),
  /// Put and delete keys.
  WRITE(true),
  /// Permits nothing: the user's reads and writes of these keys go to the audit log.
  AUDIT(true),
  /// See how the cluster is: its nodes, shards, keyspaces and their sizes.
  OBSERVE(false),
  /// Everything, also to give permissions.
  ADMIN(false);

  private final boolean isForKeys;

  Permission(boolean isForKeys) {
    this.isForKeys = isForKeys;
  }

  /// Whether it is given for keys, and not for the cluster as a whole.
  public boolean isForKeys() {
    return isForKeys;
  }
}
