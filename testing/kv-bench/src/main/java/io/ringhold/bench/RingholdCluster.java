package io.ringhold.bench;

import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Starts and controls a Ringhold cluster for the benchmark as a user would: with `./kv local`.
final class RingholdCluster implements Cluster {
  static final int NODES = 3;

  private static final int MANAGEMENT_PORT_OFFSET = 300;
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Pattern PID = Pattern.compile("\"pid\":(\\d+)");

  private final String name;
  private final Path home;
  private final Setup setup;
  private final Servers servers;
  private final int port;
  private final RingholdStore store;
  private Subject subject;
  private int size;
  private List<ProcessHandle> nodes = List.of();

  /// @param founders the nodes that the cluster starts with
  /// @param nodes that it has after [#grow]
  /// @param shards empty to let the cluster choose
  /// @param jvmFlags of the servers, separated by spaces
  record Setup(int founders, int nodes, OptionalInt shards, String jvmFlags) {
    void applyTo(Map<String, String> environment) {
      environment.remove("RINGHOLD_SHARDS");
      shards.ifPresent(count -> environment.put("RINGHOLD_SHARDS", Integer.toString(count)));
      if (!jvmFlags.isEmpty()) {
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the flags in server.jvm.
        environment.put("_JAVA_OPTIONS", jvmFlags);
      }
    }
  }

  /// Starts it.
  ///
  /// @param name of the subject, and of its directory
  /// @param home of the checkout
  RingholdCluster(String name, Path home, Setup setup, Servers servers)
      throws IOException, InterruptedException {
    this.name = name;
    this.home = home;
    this.setup = setup;
    this.servers = servers;
    port = Ports.base(setup.nodes());
    size = setup.founders();
    if (!setup.jvmFlags().isEmpty()) {
      build(home);
    }
    local("up", "--detach", "--nodes=" + size, "--base-port=" + port);
    store = new RingholdStore(options());
    subject = new Subject(name, store, nodes.stream().map(ProcessHandle::pid).toList());
  }

  /// If `kv local` had to build the server, the JVM flags would reach its training, and stay in its
  /// cache.
  private static void build(Path home) throws IOException, InterruptedException {
    var build = new ProcessBuilder(home.resolve("tools/build").toString(), "kv-server", "kv-cli");
    if (build.inheritIO().start().waitFor() != 0) {
      throw new IOException("the server could not be built, see above");
    }
  }

  /// Adds the missing nodes, and rebalances once, after the last of them.
  void grow() throws IOException, InterruptedException {
    while (size < setup.nodes()) {
      size++;
      if (size < setup.nodes()) {
        local("add", "--no-rebalance");
      } else {
        local("add");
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

  int size() {
    return size;
  }

  int shards() {
    return store.shards();
  }

  /// Ends the client and kills the nodes, which is quicker than their handovers.
  void discard() {
    store.close();
    nodes.forEach(ProcessHandle::destroyForcibly);
  }

  /// Runs a command of `kv local` after which all nodes run.
  private void local(String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(home.resolve("kv").toString(), "local"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--json", "--data", servers.directory().resolve(name).toString()));
    var builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
    // The user's own commands shall go on meaning the user's own cluster.
    builder.environment().put("XDG_STATE_HOME", servers.directory().toString());
    setup.applyTo(builder.environment());
    var kv = builder.start();
    servers.add(kv.toHandle());
    // Its servers outlive it, and it does not name them when it fails or is interrupted.
    while (!kv.waitFor(POLL)) {
      kv.children().forEach(servers::add);
    }
    var answer = new String(kv.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    nodes =
        PID.matcher(answer)
            .results()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))).stream())
            .toList();
    nodes.forEach(servers::add);
    if (kv.exitValue() != 0 || nodes.size() != size) {
      throw new IOException("kv local " + arguments[0] + " failed, see above");
    }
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

  /// Of each node.
  List<HttpPage> metrics() throws IOException {
    List<HttpPage> pages = new ArrayList<>();
    for (int node = 0; node < size; node++) {
      pages.add(metrics(node));
    }
    return pages;
  }

  private HttpPage metrics(int node) throws IOException {
    return HttpPage.at(port + MANAGEMENT_PORT_OFFSET + node, "/q/metrics");
  }

  /// Of each node.
  List<Long> heapMibAfterGc() throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    List<Long> heaps = new ArrayList<>();
    for (int node = 0; node < size; node++) {
      var gc = new ProcessBuilder(jcmd, Long.toString(nodes.get(node).pid()), "GC.run");
      gc.redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
      if (gc.start().waitFor() != 0) {
        throw new IOException("jcmd could not collect the garbage of node-" + node);
      }
      heaps.add(metrics(node).sum("jvm_memory_used_bytes{area=\"heap\"") >> 20);
    }
    return heaps;
  }
}
