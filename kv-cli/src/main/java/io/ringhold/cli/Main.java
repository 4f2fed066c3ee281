package io.ringhold.cli;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The process behind `./kv`.
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Libraries log what they then also throw, with stack traces; people get one line from Cli.
    Logger.getLogger("").setLevel(Level.OFF);
    if (System.getenv("KV_AOT") != null) {
      // The command that trains the AOT cache prints no JSON, and Jackson takes 25 ms to load.
      var _ = Json.object().with("text", "").with("number", 0).toString();
    }
    System.exit(new Cli(Console.ofProcess()).run(args));
  }
}
