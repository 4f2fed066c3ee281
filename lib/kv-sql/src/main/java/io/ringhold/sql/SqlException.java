package io.ringhold.sql;

/// A statement that cannot be run. Running it again gives the same error.
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The cause of the error, named like the reasons in docs/guarantees.md.
  public enum Reason {
    INVALID_SQL,
    LIMIT_EXCEEDED,
    KEY_EXISTS
  }

  private final Reason reason;

  SqlException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static SqlException invalid(String message) {
    return new SqlException(Reason.INVALID_SQL, message);
  }

  static SqlException limit(String message) {
    return new SqlException(Reason.LIMIT_EXCEEDED, message);
  }

  public Reason reason() {
    return reason;
  }
}
