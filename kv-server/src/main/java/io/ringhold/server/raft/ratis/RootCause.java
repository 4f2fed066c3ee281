package io.ringhold.server.raft.ratis;

/// What lies at the bottom of a failure: it names the file, and those above it only say who met it.
public final class RootCause {
  private RootCause() {}

  public static String message(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}
