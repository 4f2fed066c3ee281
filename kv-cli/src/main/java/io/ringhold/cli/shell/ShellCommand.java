package io.ringhold.cli.shell;

import static java.util.Objects.requireNonNull;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.Connection;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
public final class ShellCommand extends ClientCommand {
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

  private final Commands commands;

  @Spec private @Nullable CommandSpec spec;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public ShellCommand(Console console, Commands commands) {
    super(console);
    this.commands = commands;
  }

  @Override
  public Integer call() throws IOException {
    Map<String, String> defaults = new HashMap<>();
    for (var option : requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
      defaults.put(option.longestName(), String.join(",", option.stringValues()));
    }
    if (defaults.containsKey("--keyspace")) {
      checkKeyspace(keyspace.name());
    }
    var session = new Session(commands, defaults, this::checkKeyspace);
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
            : new Script(session, inner).run(console.in()));
  }

  private boolean isTyped() {
    return console.outIsTerminal()
        && Optional.ofNullable(System.console()).filter(java.io.Console::isTerminal).isPresent();
  }

  /// Throws on an unknown keyspace, but only at the prompt: a script may create the keyspace later.
  private void checkKeyspace(String name) {
    if (!isTyped()) {
      return;
    }
    List<String> names;
    try (var client = connection.open(CHECK_TIMEOUT)) {
      names = client.admin().cluster().known().keyspaces().stream().map(Keyspace::name).toList();
    } catch (KvException _) {
      return; // Keys can be used without the right to list keyspaces, and without the meta group.
    }
    if (!name.isEmpty() && !names.contains(name)) {
      throw Failure.refused(
          "there is no keyspace '%s', only %s; keyspace create makes one"
              .formatted(name, String.join(", ", names)));
    }
  }
}
