package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvException;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.tooling.console.Console;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--epoch` option: refuses an admin change if the cluster has changed since that epoch.
final class EpochOption {
  private final Console console;

  @Option(
      names = "--epoch",
      paramLabel = "N",
      description = {
        "Change nothing if the cluster has changed since epoch N. nodes, moves and health print the",
        "epoch (default: the current one)."
      })
  private @Nullable Long epoch;

  EpochOption(Console console) {
    this.console = console;
  }

  <R> R change(KvAdmin admin, LongFunction<R> change) {
    Long decidedOn = epoch;
    if (decidedOn == null) {
      return EpochRetry.change(admin, change);
    }
    try {
      return change.apply(decidedOn);
    } catch (KvException e) {
      throw EpochRetry.isOld(e) ? explained(e) : e;
    }
  }

  private KvException explained(KvException old) {
    String kv = console.command();
    return new KvException(
        old.kind(),
        old.reason(),
        "%s; nothing was changed. See: %s nodes, %s moves".formatted(old.getMessage(), kv, kv),
        old.metadata(),
        old);
  }
}
