package io.ringhold.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.cli.local.StateDirectory;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jline.builtins.Less;
import org.jline.builtins.Source;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// The shell on a terminal: line editing, history and a pager.
record Prompt(Session session, Suggestions suggestions, Console console) {
  private static final Pattern PAGED =
      Pattern.compile("(?i)\\s*(get|mget|scan|keys|select|help)\\b");
  private static final int PAGED_BYTES_MAX = 4 << 20;

  int run() throws IOException {
    console.line(suggestions.greeting());
    console.flush();
    try (Terminal terminal =
        TerminalBuilder.builder().encoding(UTF_8).graphemeCluster(false).build()) {
      LineReader reader = reader(terminal);
      Thread shell = Thread.currentThread();
      while (!session.hasQuit()) {
        try {
          String input = reader.readLine(session.keyspace() + "> ");
          terminal.handle(Terminal.Signal.INT, _ -> shell.interrupt());
          if (PAGED.matcher(input).lookingAt()) {
            page(input, terminal);
          } else {
            session.run(input, console);
          }
        } catch (UserInterruptException | InterruptedException _) {
          // Ctrl-C ends the line or the command, not the shell.
        } catch (EndOfFileException _) {
          break;
        }
        var _ = Thread.interrupted();
      }
    }
    return ExitCode.OK;
  }

  private LineReader reader(Terminal terminal) {
    var words = new DefaultParser().escapeChars(null).quoteChars(new char[] {'\'', '"'});
    LineReader reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .completer(suggestions)
            .highlighter(suggestions)
            .parser((line, cursor, context) -> {
              if (context == Parser.ParseContext.ACCEPT_LINE && !Input.isComplete(line)) {
                throw new EOFError(-1, -1, "no semicolon yet");
              }
              return words.parse(line, cursor, context);
            })
            // It would change the backslashes and exclamation marks of values.
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P > ")
            .build();
    history().ifPresent(file -> reader.setVariable(LineReader.HISTORY_FILE, file));
    reader.setAutosuggestion(LineReader.SuggestionType.TAIL_TIP);
    return reader;
  }

  /// Returns the path of the history file, or none on a read-only file system. Only its owner can
  /// read it, because it holds values.
  private Optional<Path> history() {
    Path directory = StateDirectory.of(console.environment()).resolve("shell");
    try {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
      Path file = directory.resolve("history");
      if (Files.notExists(file)) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      return Optional.of(file);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private void page(String input, Terminal terminal) throws IOException, InterruptedException {
    var output =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes) {
            if (size() > PAGED_BYTES_MAX) {
              throw Failure.refused(
                  "the shell shows only the first 4 MiB; ask for less, or use kv export");
            }
            writeBytes(bytes);
          }
        };
    session.run(input, console.with(console.in(), output));
    int rows =
        output
            .toString(UTF_8)
            .lines()
            .mapToInt(line -> 1 + line.length() / Math.max(1, terminal.getColumns()))
            .sum();
    if (rows < terminal.getRows()
        || terminal.getRows() == 0
        || terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
      console.write(output.toByteArray());
      console.flush();
    } else {
      new Less(terminal, Path.of(""))
          .run(
              new Source.InputStreamSource(
                  new ByteArrayInputStream(output.toByteArray()),
                  false,
                  "space: next page, q: back"));
    }
  }
}
