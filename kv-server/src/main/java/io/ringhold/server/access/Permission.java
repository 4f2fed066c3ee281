package io.ringhold.server.access;

/// What a role may let its users do.
public enum Permission {
  /// Read keys. Conditions and deletes need it too, because they reveal whether a key exists.
  READ(true),
  /// Put and delete keys.
  WRITE(true),
  /// Grants no access, but sends the user's reads and writes of the granted keys to the audit log.
  AUDIT(true),
  /// See the state of the cluster: its nodes, shards, keyspaces and their sizes.
  OBSERVE(false),
  /// Do everything, including granting permissions.
  ADMIN(false);

  private final boolean isForKeys;

  Permission(boolean isForKeys) {
    this.isForKeys = isForKeys;
  }

  public boolean isForKeys() {
    return isForKeys;
  }
}
