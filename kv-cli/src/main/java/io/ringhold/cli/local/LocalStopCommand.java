package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `kv local stop`: stops the given nodes of a cluster on this machine, gracefully or by SIGKILL.
@Command(
    name = "stop",
    header = "Stops nodes.",
    description = "A node hands its leaderships over before it stops, unless --kill is given.")
final class LocalStopCommand extends LocalSubcommand {
  @Parameters(paramLabel = "N", arity = "1..*", description = "Numbers of nodes, such as 2.")
  private List<String> nodes = List.of();

  @Option(names = "--kill", description = "Stop at once with SIGKILL, like a crash.")
  private boolean kill;

  LocalStopCommand(Console console) {
    super(console);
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
    printResult(directory);
    return ExitCode.OK;
  }
}
