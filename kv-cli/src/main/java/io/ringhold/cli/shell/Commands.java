package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Console;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// The interface through which the interactive shell parses, runs and lists `kv` commands.
public interface Commands {
  /// @param defaults the values of options that the arguments do not have, by option name
  /// @return the exit code
  int run(Console console, Map<String, String> defaults, List<String> arguments);

  /// Parses a command line without running it. The result is empty if it is not a valid command.
  Optional<ParseResult> parse(List<String> arguments);

  CommandSpec describe();
}
