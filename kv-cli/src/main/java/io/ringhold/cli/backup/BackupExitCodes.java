package io.ringhold.cli.backup;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;

/// The exit codes of `kv backup` for results that a retry would not change. By default they are
/// shared with transient failures, so a scheduler asks for separate ones. It does that with a
/// variable, because an older `kv` would refuse an option that it does not know.
public record BackupExitCodes(int incomplete, int refused) {
  public static BackupExitCodes of(Console console) {
    return "true".equals(console.environment().get("RINGHOLD_BACKUP_DETAILED_EXIT_CODES"))
        ? new BackupExitCodes(5, 6)
        : new BackupExitCodes(ExitCode.UNAVAILABLE, ExitCode.REFUSED);
  }
}
