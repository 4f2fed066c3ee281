package io.ringhold.bench;

import io.ringhold.client.Answer;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts and controls a Ringhold cluster for the benchmark as a user would: with `./kv local`.
final class RingholdCluster implements Cluster {
  static final int NODES = 3;

  private static final int HTTP_PORT_OFFSET = 200;
  private static final int MANAGEMENT_PORT_OFFSET = 300;
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Pattern PID = Pattern.compile("\"pid\":(\\d+)");
  private static final Pattern BASE_PORT = Pattern.compile("\"base_port\":(\\d+)");

  private final String name;
  private final Path home;
  private final Setup setup;
  private final Servers servers;
  private final int port;
  private final RingholdStore store;
  private Subject subject;
  private volatile int size;
  private List<ProcessHandle> nodes = List.of();

  /// @param founders the nodes that the cluster starts with
  /// @param nodes the number of nodes after [#grow]
  /// @param shards empty to let the cluster choose
  /// @param jvmFlags the servers' JVM flags, separated by spaces
  /// @param variables further environment variables of the servers
  record Setup(
      int founders, int nodes, OptionalInt shards, String jvmFlags, Map<String, String> variables) {
    Setup(int founders, int nodes, OptionalInt shards, String jvmFlags) {
      this(founders, nodes, shards, jvmFlags, Map.of());
    }

    void applyTo(Map<String, String> environment) {
      environment.putAll(variables);
      environment.remove("RINGHOLD_SHARDS");
      shards.ifPresent(count -> environment.put("RINGHOLD_SHARDS", Integer.toString(count)));
      if (!jvmFlags.isEmpty()) {
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the flags in server.jvm.
        environment.put("_JAVA_OPTIONS", jvmFlags);
      }
    }
  }

  /// Starts a cluster. If its directory already holds one, that one is restarted with its data.
  ///
  /// @param name the name of the cluster in the report, and of its directory
  /// @param home the root of the checkout
  RingholdCluster(String name, Path home, Setup setup, Servers servers)
      throws IOException, InterruptedException {
    this.name = name;
    this.home = home;
    this.setup = setup;
    this.servers = servers;
    port = basePort(directory(), setup.nodes());
    size = setup.founders();
    if (!setup.jvmFlags().isEmpty()) {
      build(home);
    }
    local("up", "--detach", "--nodes=" + size, "--base-port=" + port);
    store = new RingholdStore(options());
    subject = new Subject(name, store, nodes.stream().map(ProcessHandle::pid).toList());
  }

  /// Returns the base port: that of the existing cluster in the directory, or else a free one.
  private static int basePort(Path directory, int nodes) throws IOException {
    Path description = directory.resolve("cluster.json");
    var stored = BASE_PORT.matcher(Files.exists(description) ? Files.readString(description) : "");
    return stored.find() ? Integer.parseInt(stored.group(1)) : Ports.base(nodes);
  }

  /// Builds the server in advance. If `kv local` built it, the benchmark's JVM flags would reach
  /// the AOT training, and stay in its cache.
  private static void build(Path home) throws IOException, InterruptedException {
    var build = new ProcessBuilder(home.resolve("tools/build").toString(), "kv-server", "kv-cli");
    if (build.inheritIO().start().waitFor() != 0) {
      throw new IOException("the server could not be built, see above");
    }
  }

  /// Adds nodes until there are [Setup#nodes], then rebalances once and waits for that to finish.
  void grow() throws IOException, InterruptedException {
    grow("add");
  }

  /// Adds nodes up to the planned cluster size, and starts a rebalance without waiting for it.
  void beginToGrow() throws IOException, InterruptedException {
    grow("add", "--no-wait");
  }

  private synchronized void grow(String... lastCommand) throws IOException, InterruptedException {
    while (size < setup.nodes()) {
      size++;
      if (size < setup.nodes()) {
        local("add", "--no-rebalance");
      } else {
        local(lastCommand);
      }
    }
    subject = new Subject(name, store, nodes.stream().map(ProcessHandle::pid).toList());
  }

  void awaitBalance() throws InterruptedException {
    long giveUp = System.nanoTime() + TIMEOUT.toNanos();
    while (!store.isBalanced()) {
      if (System.nanoTime() - giveUp > 0) {
        System.err.printf(
            "bench: %s is not balanced after %d s, and is measured as it is%n",
            name, TIMEOUT.toSeconds());
        return;
      }
      Thread.sleep(POLL);
    }
  }

  boolean isWholeAndSettled() {
    return admin().isSettled() instanceof Answer.Known<Boolean>(var isSettled)
        && isSettled
        && leaderIfWhole().isPresent();
  }

  int size() {
    return size;
  }

  int shards() {
    return store.shards();
  }

  /// Closes the client and kills the nodes, which is quicker than a graceful shutdown.
  void discard() {
    store.close();
    nodes.forEach(ProcessHandle::destroyForcibly);
  }

  Path directory() {
    return servers.directory().resolve(name);
  }

  KvAdmin admin() {
    return store.admin();
  }

  /// Stops a node with SIGTERM, and waits for its end.
  void stop(int node) throws IOException, InterruptedException {
    var _ = runLocal("stop", Integer.toString(node));
  }

  /// Stops the processes of all nodes with SIGSTOP, until [#resume] is called.
  void suspend() throws IOException, InterruptedException {
    signal("-STOP");
  }

  void resume() throws IOException, InterruptedException {
    signal("-CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    for (ProcessHandle node : nodes) {
      new ProcessBuilder("kill", signal, Long.toString(node.pid())).start().waitFor();
    }
  }

  void wipe(int node) throws IOException, InterruptedException {
    var _ = runLocal("wipe", Integer.toString(node));
  }

  /// Closes the client, stops all nodes with SIGTERM, and waits until they have exited.
  void down() throws IOException, InterruptedException {
    store.close();
    var _ = runLocal("down");
  }

  /// Starts a node, and tolerates that `kv local start` times out while the node catches up.
  void startLagging(int node) throws IOException, InterruptedException {
    try {
      restart(node);
    } catch (IOException _) {
      // This fails too, unless all nodes run.
      local("ps");
    }
  }

  /// Runs a command of `kv` for the cluster, such as `node replace`, and returns its JSON.
  String administer(String... arguments) throws IOException, InterruptedException {
    return kv(List.of(arguments), "--endpoints", String.join(",", endpoints()));
  }

  /// Runs a `kv local` command, records the nodes' processes, and throws unless all nodes run.
  private void local(String... arguments) throws IOException, InterruptedException {
    nodes =
        PID.matcher(runLocal(arguments))
            .results()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))).stream())
            .toList();
    nodes.forEach(servers::add);
    if (nodes.size() != size) {
      throw new IOException(
          "%d of %d nodes run after kv local %s".formatted(nodes.size(), size, arguments[0]));
    }
  }

  private String runLocal(String... arguments) throws IOException, InterruptedException {
    var words = Stream.concat(Stream.of("local"), Stream.of(arguments)).toList();
    return kv(words, "--data", directory().toString());
  }

  /// Runs `kv <words> --json <option> <value>` and returns stdout.
  String kv(List<String> words, String option, String value)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(home.resolve("kv").toString()));
    command.addAll(words);
    command.addAll(List.of("--json", option, value));
    var builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
    // The user's own commands shall go on meaning the user's own cluster.
    builder.environment().put("XDG_STATE_HOME", servers.directory().toString());
    // Only these commands start servers. The others keep the JVM flags that users have.
    if (words.getFirst().equals("local")) {
      setup.applyTo(builder.environment());
    }
    var kv = builder.start();
    servers.add(kv.toHandle());
    // Its servers outlive it, and it does not name them when it fails or is interrupted.
    while (!kv.waitFor(POLL)) {
      kv.children().forEach(servers::add);
    }
    var answer = new String(kv.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (kv.exitValue() != 0) {
      throw new IOException(
          "kv %s failed, see above. %s".formatted(String.join(" ", words), answer).strip());
    }
    return answer;
  }

  KvClientOptions options() {
    return KvClientOptions.to(endpoints().toArray(String[]::new));
  }

  @Override
  public List<String> endpoints() {
    return IntStream.range(0, size).mapToObj(i -> "127.0.0.1:" + (port + i)).toList();
  }

  @Override
  public Subject subject() {
    return subject;
  }

  @Override
  public Locker locker(int client) {
    return new RingholdLocker(KvClient.connect(options()));
  }

  @Override
  public OptionalInt leaderIfWhole() {
    String leader = store.leaderIfWhole();
    return IntStream.range(0, size).filter(node -> leader.equals("node-" + node)).findFirst();
  }

  @Override
  public void kill(int node) {
    nodes.get(node).destroyForcibly();
  }

  @Override
  public void restart(int node) throws IOException, InterruptedException {
    local("start", Integer.toString(node));
  }

  @Override
  public void roll() throws IOException, InterruptedException {
    local("roll");
  }

  /// Reads a key from a node over a new connection, and throws if it does not exist.
  void requireKey(int node, String key) throws IOException {
    var _ = HttpPage.at(port + HTTP_PORT_OFFSET + node, "/api/v1/kv/" + key);
  }

  long pid(int node) {
    return nodes.get(node).pid();
  }

  List<HttpPage> metrics() throws IOException {
    List<HttpPage> pages = new ArrayList<>();
    for (int node = 0; node < size; node++) {
      pages.add(metrics(node));
    }
    return pages;
  }

  HttpPage metrics(int node) throws IOException {
    return HttpPage.at(port + MANAGEMENT_PORT_OFFSET + node, "/q/metrics");
  }

  List<Long> heapMibAfterGc() throws IOException, InterruptedException {
    List<Long> heaps = new ArrayList<>();
    for (int node = 0; node < size; node++) {
      heaps.add(heapMibAfterGc(node));
    }
    return heaps;
  }

  long heapMibAfterGc(int node) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var gc = new ProcessBuilder(jcmd, Long.toString(pid(node)), "GC.run");
    gc.redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
    if (gc.start().waitFor() != 0) {
      throw new IOException("jcmd could not collect the garbage of node-" + node);
    }
    return metrics(node).sum("jvm_memory_used_bytes{area=\"heap\"") >> 20;
  }
}
