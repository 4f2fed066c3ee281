package io.ringhold.cli.cluster;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Mixin;

/// Base of the commands that change the cluster with one admin RPC, and print its result.
///
/// @param <R> what the call answers
public abstract class ChangeCommand<R> extends ClientCommand {
  @Mixin private final EpochOption epoch;

  protected ChangeCommand(Console console) {
    super(console);
    epoch = new EpochOption(console);
  }

  protected abstract R make(KvAdmin admin, long epoch);

  protected abstract Json json(R made);

  protected abstract String line(R made);

  @Override
  public final Integer call() {
    try (var client = connection.open()) {
      var admin = client.admin();
      R made = epoch.change(admin, on -> make(admin, on));
      printResult(json(made), line(made));
    }
    return ExitCode.OK;
  }
}
