package io.ringhold.tooling.console;

import io.ringhold.client.KvException;

/// The exit codes of all commands.
public final class ExitCode {
  public static final int OK = 0;

  /// The command was refused or failed locally, the key is absent, or a check found a problem.
  public static final int REFUSED = 1;

  /// The arguments are wrong, or a file is missing or malformed.
  public static final int USAGE = 2;

  /// The request was not applied, because no server answers or can serve it. A retry is safe.
  public static final int UNAVAILABLE = 3;

  /// A write may or may not have been applied.
  public static final int INDETERMINATE = 4;

  private ExitCode() {}

  public static int of(KvException.Kind kind) {
    return switch (kind) {
      case REFUSED -> REFUSED;
      case UNAVAILABLE -> UNAVAILABLE;
      case INDETERMINATE -> INDETERMINATE;
    };
  }
}
