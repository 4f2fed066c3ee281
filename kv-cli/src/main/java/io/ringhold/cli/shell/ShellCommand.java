package io.ringhold.cli.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.ringhold.cli.options.Connection;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "shell",
    header = "Runs commands and SQL as you type them. kv alone does the same.",
    description = {
      "From a pipe or a file it runs line by line, and stops at the first one that fails.",
      "The options below apply to every line."
    })
public final class ShellCommand implements Callable<Integer> {
  private final Console console;
  private final Commands commands;

  @Spec private @Nullable CommandSpec spec;
  @Mixin private final Connection connection;

  public ShellCommand(Console console, Commands commands) {
    this.console = console;
    this.commands = commands;
    connection = new Connection(console);
  }

  @Override
  public Integer call() throws IOException {
    Map<String, String> defaults = new HashMap<>();
    for (var option : requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
      defaults.put(option.longestName(), String.join(",", option.stringValues()));
    }
    var session = new Session(commands, defaults);
    Console inner =
        console.with(
            new InputStream() {
              @Override
              public int read() {
                throw Failure.usage("in the shell a command cannot read stdin; give it a file");
              }

              @Override
              public int read(byte[] bytes, int offset, int length) {
                return read();
              }
            },
            console.out());
    return Connection.keptOpen(() ->
        isTyped()
            ? new Prompt(session, new Suggestions(commands.describe(), connection, session), inner)
                .run()
            : script(session, inner));
  }

  private boolean isTyped() {
    return console.outIsTerminal()
        && Optional.ofNullable(System.console()).filter(java.io.Console::isTerminal).isPresent();
  }

  private int script(Session session, Console inner) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(console.in(), ISO_8859_1));
    String input = "";
    int number = 0;
    while (!session.hasQuit() && lines.readLine() instanceof String bytes) {
      number++;
      String line = Utf8.text(bytes.getBytes(ISO_8859_1));
      if (line == null) {
        throw Failure.usage("line %d is not UTF-8; the lines before it were run".formatted(number));
      }
      input += line + "\n";
      if (Input.isComplete(input)) {
        int exitCode = session.run(input, inner);
        if (exitCode != ExitCode.OK) {
          throw Failure.of(
              exitCode, "stopped at line %d; the lines before it were run".formatted(number));
        }
        input = "";
      }
    }
    if (!input.isEmpty()) {
      throw Failure.usage("the last statement has no semicolon, and was not run");
    }
    if (number == 0) {
      throw Failure.usage("there is no command, and none came on stdin (see: kv --help)");
    }
    return ExitCode.OK;
  }
}
