package io.ringhold.cli.cluster;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.ClusterState;
import io.ringhold.client.Keyspace;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "limits",
    header = "Shows or changes the limits of a keyspace.",
    description = "Without options it only shows them. What is stored already stays readable.")
final class KeyspaceLimitsCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Mixin private final KeyspaceCommand.LimitOptions limits = new KeyspaceCommand.LimitOptions();

  @Mixin private final EpochOption epoch;

  KeyspaceLimitsCommand(Console console) {
    super(console);
    epoch = new EpochOption(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      var admin = client.admin();
      Keyspace now =
          limits.isEmpty()
              ? existing(admin.cluster().known())
              : epoch.change(admin, on -> admin.limitKeyspace(name, limits.limits(), on));
      printResult(KeyspaceCommand.json(now), KeyspaceCommand.line(now));
    }
    return ExitCode.OK;
  }

  private Keyspace existing(ClusterState state) {
    return state.keyspaces().stream()
        .filter(keyspace -> keyspace.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            Failure.refused(
                "there is no keyspace %s; the keyspaces are: %s"
                    .formatted(
                        name,
                        state.keyspaces().stream()
                            .map(Keyspace::name)
                            .collect(Collectors.joining(", ")))));
  }
}
