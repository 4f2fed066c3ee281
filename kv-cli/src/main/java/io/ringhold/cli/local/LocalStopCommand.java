package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `kv local stop`: stops the given nodes of a cluster on this machine, gracefully or by SIGKILL.
@Command(
    name = "stop",
    header = "Stops nodes.",
    description = "A node hands its leaderships over before it stops, unless --kill is given.")
final class LocalStopCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "N", arity = "1..*", description = "Numbers of nodes, such as 2.")
  private List<String> nodes = List.of();

  @Option(names = "--kill", description = "Stop at once with SIGKILL, like a crash.")
  private boolean kill;

  @Mixin private final DataOption data = new DataOption();
  @Mixin private final JsonOption output = new JsonOption();

  LocalStopCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    var servers = new Servers(directory, console);
    for (int number : nodes.stream().map(name -> DataOption.node(name, cluster)).toList()) {
      boolean stopped = servers.stop(number, kill);
      if (!output.json()) {
        console.line(
            "node-" + number + (stopped ? kill ? " killed" : " stopped" : " was not running"));
      }
    }
    if (output.json()) {
      console.line(LocalPsCommand.json(directory, directory.read()));
    }
    return ExitCode.OK;
  }
}
