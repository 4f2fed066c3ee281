package io.ringhold.cli.store;

import io.ringhold.storage.Durability;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.LocalStore;
import io.ringhold.storage.LocalStoreOptions;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.JsonOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "store",
    header = "Opens a store on this machine, without a cluster, and runs commands on it.",
    description = {
      "Reads one command per line, from a terminal or a pipe:",
      "  PUT KEY VALUE     the value is the rest of the line",
      "  GET KEY",
      "  DELETE KEY",
      "  SCAN [FROM [TO]]  the entries from key FROM on, up to but not including TO",
      "  STATS",
      "  QUIT",
      "After a failed line kv continues with the next one. The exit code is then 2 if the line was",
      "not a command, and 1 if the disk was full or a file was damaged.",
      "DIR is created if it does not exist."
    })
public final class StoreCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "DIR", description = "The directory of the store.")
  private Path directory = Path.of("");

  @Option(
      names = "--durability",
      paramLabel = "WHEN",
      description =
          "SYNC: a write is on disk before it is answered (default). INTERVAL: within 100 ms after. NONE: at some time.")
  private Durability durability = Durability.SYNC;

  @Mixin private final JsonOption json = new JsonOption();

  public StoreCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw Failure.usage(directory + " exists and is not a directory");
    }
    try (var store =
        LocalStore.open(
            DiskFileSystem.closedToOthers(),
            directory,
            LocalStoreOptions.defaults(),
            EngineListener.NONE,
            InstantSource.system())) {
      return run(new StoreShell(console, store, durability, json.json()));
    }
  }

  private int run(StoreShell shell) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8));
    int exitCode = ExitCode.OK;
    while (true) {
      if (console.outIsTerminal()) {
        console.write(new byte[] {'>', ' '});
      }
      console.flush();
      String line = lines.readLine();
      if (line == null) {
        return exitCode;
      }
      switch (shell.run(line)) {
        case DONE -> {}
        case MISUSED -> exitCode = ExitCode.USAGE;
        case REFUSED -> exitCode = Math.max(exitCode, ExitCode.REFUSED);
        case QUIT -> {
          return exitCode;
        }
      }
    }
  }
}
