package io.ringhold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/// A node that `kv local up` has started in a temporary directory.
///
/// @param shell removes the node when its input ends. Unlike a shutdown hook, that also works when
///   this JVM is killed, as the stop button of an IDE does
record LocalNode(Process shell, Path directory, String endpoint) implements AutoCloseable {
  private static final String STARTED = "started";
  private static final String SETSID = "/usr/bin/setsid";
  private static final String SCRIPT =
      """
      kv=${KV:-kv} directory=$1 port=$2
      trap : HUP INT TERM PIPE
      if ! command -v "$kv" >/dev/null; then
        echo "There is no command $kv. Put Ringhold's kv on the PATH, or its path into the variable KV."
        rmdir "$directory"
        exit 1
      fi
      "$kv" local up --nodes 1 --detach --data "$directory/data" --base-port "$port" </dev/null >/dev/null || exit
      echo started
      read -r _
      "$kv" local stop 0 --kill --data "$directory/data" >/dev/null && rm -rf "$directory"
      """;

  static LocalNode start(Map<String, String> environment, Path parent) throws IOException {
    int port = FreePorts.base();
    Path directory = Files.createTempDirectory(parent, "ringhold-").toAbsolutePath();
    var builder =
        new ProcessBuilder(
            "/bin/sh", "-c", SCRIPT, "sh", directory.toString(), Integer.toString(port));
    // Whoever kills the process group of the tests must not kill the shell too. macOS lacks it.
    if (Files.isExecutable(Path.of(SETSID))) {
      builder.command().add(0, SETSID);
    }
    Map<String, String> variables = builder.environment();
    variables.putAll(environment);
    // These are meant for the application under test, but the node would read them too.
    variables
        .keySet()
        .removeIf(name -> name.startsWith("RINGHOLD_") || name.startsWith("QUARKUS_"));
    // Otherwise the user's next `kv get` would go to this node, as the last local cluster.
    variables.put("XDG_STATE_HOME", directory.toString());
    var node =
        new LocalNode(builder.redirectErrorStream(true).start(), directory, "127.0.0.1:" + port);
    node.awaitStart();
    return node;
  }

  private void awaitStart() throws IOException {
    BufferedReader output = shell.inputReader(UTF_8);
    var said = new StringBuilder();
    for (String line = output.readLine(); !STARTED.equals(line); line = output.readLine()) {
      if (line == null) {
        throw new IOException("no Ringhold node was started." + said);
      }
      said.append('\n').append(line);
    }
  }

  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    String said = shell.inputReader(UTF_8).lines().collect(Collectors.joining("\n"));
    if (shell.onExit().join().exitValue() != 0) {
      throw new IOException(
          "the node may still run, and its data stays. Stop it with: kv local down --data %s%n%s"
              .formatted(directory.resolve("data"), said));
    }
  }
}
