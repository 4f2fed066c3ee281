package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import picocli.CommandLine.Command;

@Command(
    name = "down",
    header = "Stops all nodes.",
    description = "Keeps the data. local up starts the same cluster again.")
final class LocalDownCommand extends LocalSubcommand {

  LocalDownCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    new Servers(directory, console).stopAll();
    printResult(directory, "all nodes are stopped; the data stays in " + directory.path());
    return ExitCode.OK;
  }
}
