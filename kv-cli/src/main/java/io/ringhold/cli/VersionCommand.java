package io.ringhold.cli;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.Properties;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "version", aliases = "--version", header = "Prints the version of kv.")
final class VersionCommand implements Callable<Integer> {
  private static final String POM = "/META-INF/maven/io.ringhold/kv-cli/pom.properties";

  private final Console console;

  @Mixin private final JsonOption output = new JsonOption();

  VersionCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    var pom = new Properties();
    try (var in = VersionCommand.class.getResourceAsStream(POM)) {
      if (in != null) {
        pom.load(in);
      }
    }
    String version = pom.getProperty("version", "unpackaged");
    // Releases are named by their commits. The launcher of a checkout knows which one this is.
    String commit = System.getProperty("ringhold.commit", "");
    console.line(
        output.json()
            ? Json.object().with("version", version).with("commit", commit).toString()
            : ("kv " + version + " " + commit).strip());
    return ExitCode.OK;
  }
}
