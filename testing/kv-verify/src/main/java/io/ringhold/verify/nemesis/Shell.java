package io.ringhold.verify.nemesis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs a system command for fault injection, such as `ip` or `iptables`, and returns its output.
final class Shell {
  private Shell() {}

  /// Runs a command and returns its stdout and stderr. A non-zero exit code throws, with that text.
  static String run(String... command) throws IOException {
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException("%s: %s".formatted(String.join(" ", command), said.strip()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    return said;
  }

  static String run(List<String> command) throws IOException {
    return run(command.toArray(String[]::new));
  }
}
