package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.JsonOption;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// Base of the subcommands of `kv local`. It gives them the `--data` and `--json` options.
abstract class LocalSubcommand implements Callable<Integer> {
  final Console console;
  @Mixin final DataOption data = new DataOption();
  @Mixin final JsonOption output = new JsonOption();

  LocalSubcommand(Console console) {
    this.console = console;
  }

  final void say(String text) {
    if (!output.json()) {
      console.line(text);
      console.flush();
    }
  }

  /// Prints the state of all nodes if `--json` is given, and otherwise the lines.
  final void printResult(ClusterDirectory directory, String... lines) {
    if (output.json()) {
      console.line(LocalPsCommand.json(directory, directory.read()));
    } else {
      List.of(lines).forEach(console::line);
    }
  }
}
