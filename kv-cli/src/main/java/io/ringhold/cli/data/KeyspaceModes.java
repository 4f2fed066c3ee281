package io.ringhold.cli.data;

import io.ringhold.cli.options.Connection;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.KvException;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.function.IntSupplier;

/// Runs the STRONG or the AVAILABLE variant of a command, whichever fits the keyspace's mode.
final class KeyspaceModes {
  private KeyspaceModes() {}

  /// Runs `strong` and, if that fails with `WRONG_MODE`, `available`. Returns the exit code. If one
  /// of the flags is set, only its variant runs. Both together are a usage error.
  ///
  /// @param needsStrong the user has given an option that only STRONG keyspaces have
  /// @param needsAvailable the user has given an option that only AVAILABLE keyspaces have
  static int either(
      boolean needsStrong, IntSupplier strong, boolean needsAvailable, IntSupplier available) {
    if (needsStrong && needsAvailable) {
      throw Failure.usage(
          "--r, --w, --context and --replace are for AVAILABLE keyspaces, which have no conditions, times to live, fences or read levels");
    }
    if (!needsAvailable) {
      try {
        return strong.getAsInt();
      } catch (KvException e) {
        if (needsStrong || !isWrongMode(e)) {
          throw e;
        }
      }
    }
    return available.getAsInt();
  }

  /// Runs `strong`, and rewords a `WRONG_MODE` error as "an AVAILABLE keyspace has no `lacking`".
  static int strongOnly(String lacking, IntSupplier strong) {
    try {
      return strong.getAsInt();
    } catch (KvException e) {
      String message =
          "an AVAILABLE keyspace has no %s; nothing was changed. Use a STRONG keyspace for that"
              .formatted(lacking);
      throw isWrongMode(e) ? new KvException(e.kind(), e.reason(), message, e.metadata(), e) : e;
    }
  }

  private static boolean isWrongMode(KvException e) {
    return e.reason().equals("WRONG_MODE");
  }

  static Json.Struct json(Json.Struct record, Siblings siblings) {
    return record.with("values", values(siblings.values())).with("context", siblings.context());
  }

  static Json values(List<byte[]> values) {
    return Json.array(values, value -> RecordForm.withValue(Json.object(), value));
  }

  /// Prints a write's result: the siblings with `--json`, or else `line`. Returns exit code 0.
  static int written(Console console, Connection connection, Siblings siblings, String line) {
    console.line(connection.json() ? json(Json.object(), siblings).toString() : line);
    return ExitCode.OK;
  }
}
