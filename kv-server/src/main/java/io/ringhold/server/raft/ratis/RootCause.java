package io.ringhold.server.raft.ratis;

import com.google.common.base.Throwables;

/// What lies at the bottom of a failure: it names the file, and those above it only say who met it.
public final class RootCause {
  private RootCause() {}

  public static String message(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}
