package io.ringhold.cli.backup;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "key",
    header = "Changes the key of a repository, without uploading its data again.",
    description = "From then on only the new key opens it. Restart kv backup follow with that key.")
final class BackupKeyCommand implements Callable<Integer> {
  private final Console console;

  @Option(
      names = "--new-key-file",
      required = true,
      paramLabel = "FILE",
      description = "Has the new key.")
  private Path newKeyFile = Path.of("");

  @Mixin private final RepositoryOption location = new RepositoryOption();
  @Mixin private final JsonOption output = new JsonOption();

  BackupKeyCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    String newKey = Utf8.text(Files.readAllBytes(newKeyFile));
    if (newKey == null) {
      throw Failure.usage("%s is not a text file, so nothing was changed".formatted(newKeyFile));
    }
    try (var repository = location.open(console)) {
      repository.changeKey(newKey);
    }
    console.line(
        output.json()
            ? Json.object().with("key_changed", true).toString()
            : "only the key in %s opens the repository now. Give it to kv backup follow and to your scheduler"
                .formatted(newKeyFile));
    return ExitCode.OK;
  }
}
