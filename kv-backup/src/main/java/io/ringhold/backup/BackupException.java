package io.ringhold.backup;

/// A failure that a retry will not cure. Those that it may cure are an [IOException].
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BackupException(String message) {
    super(message);
  }
}
