package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Console;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// The interface through which the interactive shell parses, runs and lists `kv` commands.
public interface Commands {
  /// @param defaults by option, for those that the arguments do not have
  /// @return the exit code
  int run(Console console, Map<String, String> defaults, List<String> arguments);

  /// Empty unless these are a command and its arguments. Runs nothing.
  Optional<ParseResult> parse(List<String> arguments);

  CommandSpec describe();
}
