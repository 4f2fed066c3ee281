package io.ringhold.backup;

/// A backup or restore failure that no retry will cure. Transient ones are an [IOException].
public sealed class BackupException extends RuntimeException permits DamageException {
  private static final long serialVersionUID = 1L;

  BackupException(String message) {
    super(message);
  }
}
