package io.ringhold.cli.options;

import picocli.CommandLine.Option;

/// The `--keyspace` option of every command that reads or writes keys.
public final class KeyspaceOption {
  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "The keyspace (default: ${DEFAULT-VALUE}).")
  private String name = "default";

  public String name() {
    return name;
  }
}
