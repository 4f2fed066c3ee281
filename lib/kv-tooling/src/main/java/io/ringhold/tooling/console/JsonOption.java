package io.ringhold.tooling.console;

import picocli.CommandLine.Option;

/// The `--json` option of every command that prints something.
public final class JsonOption {
  @Option(
      names = "--json",
      description = "Print JSON, one value per line. Errors are JSON too, on stderr.")
  private boolean json;

  public boolean json() {
    return json;
  }
}
