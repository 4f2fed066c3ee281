package io.ringhold.cli.data;

import io.ringhold.client.Condition;
import io.ringhold.client.ConditionFailedException;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Utf8;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/// The `--if-absent` and `--if-version` options, which make the write of one key conditional.
final class ConditionOption {
  private static final class Choice {
    @Option(names = "--if-absent", required = true, description = "Only if the key does not exist.")
    boolean ifAbsent;

    @Option(
        names = "--if-version",
        required = true,
        paramLabel = "N",
        description = "Only if the key has exactly this version.")
    long ifVersion;
  }

  @ArgGroup private @Nullable Choice choice;

  boolean isGiven() {
    return choice != null;
  }

  /// Calls `write` with the chosen condition, if any. If the condition fails, it rewords the error
  /// to name the key, because the node's message names only the index of the operation.
  <T> T write(byte[] key, Function<Condition, T> write) {
    if (choice == null) {
      return write.apply(Condition.NONE);
    }
    try {
      return write.apply(
          choice.ifAbsent ? Condition.IF_ABSENT : Condition.ifVersion(choice.ifVersion));
    } catch (ConditionFailedException e) {
      String state =
          switch (e.metadata().get("current_version")) {
            case null -> throw e;
            case "0" -> "does not exist";
            case String version when choice.ifAbsent -> "exists, at version " + version;
            case String version -> "is at version %s, not %d".formatted(version, choice.ifVersion);
          };
      String message = "%s %s; nothing was changed".formatted(Utf8.visible(key), state);
      throw new KvException(e.kind(), e.reason(), message, e.metadata(), e);
    }
  }
}
