package io.ringhold.tooling.console;

import io.ringhold.tooling.json.Json;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/// Holds the standard streams and environment variables of a command. Output is always UTF-8.
///
/// @param out results, buffered; commands that run for long flush it
/// @param err progress and errors
/// @param command what the user typed to get here, for hints that can be copied
/// @param home the checkout or the release, where the server's jar is
public record Console(
    InputStream in,
    OutputStream out,
    PrintStream err,
    boolean outIsTerminal,
    boolean errIsTerminal,
    String command,
    Path home,
    Map<String, String> environment) {

  /// Returns this process's console. System properties say whether stdout and stderr are terminals.
  public static Console ofProcess() {
    return new Console(
        new FileInputStream(FileDescriptor.in),
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
        Boolean.getBoolean("ringhold.terminal.out"),
        Boolean.getBoolean("ringhold.terminal.err"),
        System.getProperty("ringhold.command", "kv"),
        Path.of(System.getProperty("ringhold.home", ".")),
        System.getenv());
  }

  public Console with(InputStream in, OutputStream out) {
    return new Console(in, out, err, outIsTerminal, errIsTerminal, command, home, environment);
  }

  public void line(String text) {
    write(Utf8.bytes(text + "\n"));
  }

  public void line(Json json) {
    line(json.toString());
  }

  public void write(byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Prints one line on stderr.
  public void say(String text) {
    err.println(text);
  }
}
