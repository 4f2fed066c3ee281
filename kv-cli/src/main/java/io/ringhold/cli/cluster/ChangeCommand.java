package io.ringhold.cli.cluster;

import io.ringhold.cli.options.Connection;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// A command that changes the cluster by one call and prints one line of what came of it.
///
/// @param <R> what the call answers
public abstract class ChangeCommand<R> implements Callable<Integer> {
  protected final Console console;

  @Mixin private final EpochOption epoch;
  @Mixin private final Connection connection;

  protected ChangeCommand(Console console) {
    this.console = console;
    epoch = new EpochOption(console);
    connection = new Connection(console);
  }

  protected abstract R make(KvAdmin admin, long epoch);

  protected abstract Json json(R made);

  protected abstract String line(R made);

  @Override
  public final Integer call() {
    try (var client = connection.open()) {
      var admin = client.admin();
      R made = epoch.change(admin, on -> make(admin, on));
      if (connection.json()) {
        console.line(json(made));
      } else {
        console.line(line(made));
      }
    }
    return ExitCode.OK;
  }
}
