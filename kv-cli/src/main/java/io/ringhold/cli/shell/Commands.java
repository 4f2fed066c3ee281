package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Console;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// The commands of `kv`, as the shell uses them.
public interface Commands {
  /// @param defaults by option, for those that the arguments do not have
  /// @return the exit code
  int run(Console console, Map<String, String> defaults, List<String> arguments);

  /// Whether these are a command and its arguments. Runs nothing.
  boolean accepts(List<String> arguments);

  CommandSpec describe();
}
