package io.ringhold.verify;

import io.ringhold.tooling.launch.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Starts, probes, freezes and kills one node of a test cluster: a JVM with the packaged kv-server.
public final class ServerProcess {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(45);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  /// The JVM flags for test servers, except in measurements. The servers are short-lived, so the
  /// optimizing compiler is off. They get several compiler threads, because on busy processors a
  /// single one among dozens of other threads would leave the server interpreted for a minute.
  ///
  /// The code cache (otherwise a fifth of its usual size) and the metaspace are enlarged, because
  /// the serial collector would stop the server for a full collection whenever either grows.
  private static final List<String> SHORT_LIFE =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:CICompilerCount=8",
          "-XX:-UseDynamicNumberOfCompilerThreads",
          "-XX:+UseSerialGC",
          "-XX:ReservedCodeCacheSize=256m",
          "-XX:MetaspaceSize=256m");

  private final String name;
  private volatile Map<String, String> environment;
  private final List<String> launcher;
  private final Path log;
  private @Nullable Path build;
  private @Nullable Process process;
  private boolean retired;

  /// The last process that was deliberately stopped or killed, so that its exit is no crash.
  private @Nullable Process ending;

  private final List<String> deaths = new CopyOnWriteArrayList<>();

  /// @param environment the `RINGHOLD_*` variables
  /// @param launcher the command prefix that starts the server
  /// @param log the file to which the server's output is appended
  ServerProcess(String name, Map<String, String> environment, List<String> launcher, Path log) {
    this.name = name;
    this.environment = Map.copyOf(environment);
    this.launcher = List.copyOf(launcher);
    this.log = log;
  }

  public String name() {
    return name;
  }

  /// The `RINGHOLD_*` variables that the server is started with.
  public Map<String, String> environment() {
    return environment;
  }

  void set(String variable, String value) {
    var changed = new HashMap<>(environment);
    changed.put(variable, value);
    environment = Map.copyOf(changed);
  }

  List<String> launcher() {
    return launcher;
  }

  public String host() {
    return environment.getOrDefault("RINGHOLD_HOST", "");
  }

  public Path dataDirectory() {
    return Path.of(environment.getOrDefault("RINGHOLD_DATA_DIR", ""));
  }

  /// Returns the directory `quarkus-app` with the server that was built in this checkout.
  static Path packaged() {
    return Path.of(System.getProperty("ringhold.home", "../.."))
        .resolve("kv-server/target/quarkus-app")
        .toAbsolutePath()
        .normalize();
  }

  /// Makes later starts run the server build in `app`, a directory like [#packaged].
  public synchronized void use(Path app) {
    build = app;
  }

  /// Starts the server without waiting for it; see [#awaitReady].
  public synchronized void start() {
    if (isRunning()) {
      throw new IllegalStateException(name + " is running already");
    }
    if (retired) {
      throw new IllegalStateException(name + " is not started any more");
    }
    Path server = Path.of(System.getProperty("ringhold.home", "../..")).resolve("kv-server");
    Path app = build == null ? packaged() : build;
    if (!Files.exists(app.resolve("quarkus-run.jar"))) {
      throw new IllegalStateException(
          "there is no packaged server in " + app + "; run `make test`");
    }
    var command = new ArrayList<>(launcher);
    command.addAll(
        ServerCommand.of(
            server.toAbsolutePath().normalize(),
            app,
            Boolean.getBoolean("ringhold.measure") ? List.of() : SHORT_LIFE));
    var builder =
        new ProcessBuilder(command)
            .directory(app.toFile())
            .redirectInput(Redirect.from(new File("/dev/null")))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("RINGHOLD_"));
    builder.environment().putAll(environment);
    try {
      process = builder.start();
      var _ = process.onExit().thenAccept(this::ended);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void ended(Process ended) {
    if (!ended.equals(ending)) {
      deaths.add(
          "ended by itself with exit code %d; its last words are in %s"
              .formatted(ended.exitValue(), log));
    }
  }

  /// Restarts the server if it has exited by itself and its last `ringhold:` output line contains
  /// `words`. That exit is then no longer reported as unexpected by [#deaths].
  public synchronized void restartIfItSaid(String words) {
    if (!isRunning()
        && !deaths.isEmpty()
        && output().reversed().stream()
            .filter(line -> line.startsWith("ringhold: "))
            .limit(1)
            .anyMatch(line -> line.contains(words))) {
      deaths.removeLast();
      start();
    }
  }

  /// Describes each exit of the server that no kill or stop has caused.
  public List<String> deaths() {
    return List.copyOf(deaths);
  }

  public synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  /// Returns the id of the process that was started last.
  public synchronized long pid() {
    return started().pid();
  }

  private synchronized Process started() {
    if (process == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return process;
  }

  /// Waits until the server's readiness probe succeeds, and fails at once if the process exits.
  public void awaitReady() {
    await("ready", this::isReady);
  }

  /// Waits until the server has opened its replicas, which may still lack a leader.
  public void awaitServing() {
    await("serving", () -> probe(ServerProcess::namesItsReplicas));
  }

  private static boolean namesItsReplicas(HttpURLConnection answer) throws IOException {
    boolean ready = answer.getResponseCode() == HttpURLConnection.HTTP_OK;
    try (var body = ready ? answer.getInputStream() : answer.getErrorStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("\"leaderless\"");
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(name + " to be " + what)
        .atMost(START_TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .failFast(name + " ended instead of being " + what, () -> !isRunning())
        .until(condition);
  }

  public boolean isReady() {
    return probe(answer -> answer.getResponseCode() == HttpURLConnection.HTTP_OK);
  }

  private interface Judge {
    boolean accepts(HttpURLConnection answer) throws IOException;
  }

  private boolean probe(Judge judge) {
    String port = environment.get("RINGHOLD_MANAGEMENT_PORT");
    try {
      var url = URI.create("http://" + host() + ":" + port + "/q/health/ready").toURL();
      var connection = (HttpURLConnection) url.openConnection();
      connection.setConnectTimeout((int) PROBE_TIMEOUT.toMillis());
      connection.setReadTimeout((int) PROBE_TIMEOUT.toMillis());
      try {
        return judge.accepts(connection);
      } finally {
        connection.disconnect();
      }
    } catch (IOException _) {
      return false;
    }
  }

  /// Sends SIGKILL, and prevents any later start of this server.
  synchronized void retire() {
    retired = true;
    killAtOnce();
  }

  /// Sends SIGKILL and does not wait for the end.
  public synchronized void killAtOnce() {
    if (process != null && process.isAlive()) {
      ending = process;
      process.destroyForcibly();
    }
  }

  /// Suspends the server with SIGSTOP, until it is resumed or killed.
  public void freeze() throws IOException, InterruptedException {
    signal("STOP");
  }

  /// Resumes a frozen server.
  public void thaw() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    if (isRunning()) {
      new ProcessBuilder("kill", "-" + signal, Long.toString(pid())).start().waitFor();
    }
  }

  /// Ends the server by SIGKILL; returns when it is gone.
  public void kill() throws InterruptedException {
    killAtOnce();
    awaitEnd();
  }

  /// Blocks until the server's process has exited, without a timeout and ignoring interrupts.
  public void awaitGone() {
    started().onExit().join();
  }

  /// Sends SIGTERM, waits until the server has exited, and returns its exit code.
  public int stop() throws InterruptedException {
    synchronized (this) {
      ending = started();
      ending.destroy();
    }
    return awaitEnd();
  }

  /// Waits for the server's process to exit, and returns its exit code. It throws after 45 s.
  public int awaitEnd() throws InterruptedException {
    Process ending = started();
    if (!ending.waitFor(END_TIMEOUT)) {
      throw new IllegalStateException(
          "%s still runs after %d s".formatted(name, END_TIMEOUT.toSeconds()));
    }
    return ending.exitValue();
  }

  /// Returns all lines that the server has printed, over all its starts.
  public List<String> output() {
    try {
      return Files.exists(log) ? Files.readAllLines(log) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
