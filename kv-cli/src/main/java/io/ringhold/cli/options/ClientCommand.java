package io.ringhold.cli.options;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// Base of the commands that connect to a cluster. It gives them the [Connection] options.
public abstract class ClientCommand implements Callable<Integer> {
  protected final Console console;
  @Mixin protected final Connection connection;

  protected ClientCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  /// Prints the JSON if `--json` is given, and otherwise the text.
  protected final void printResult(Json json, String text) {
    console.line(connection.json() ? json.toString() : text);
  }
}
