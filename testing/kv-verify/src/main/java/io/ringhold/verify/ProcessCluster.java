package io.ringhold.verify;

import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// A cluster of real server processes on this machine, which can be killed and started again.
///
/// No server outlives it: they are killed when it is closed, and when this JVM ends in order.
public final class ProcessCluster implements AutoCloseable {
  static final int PORTS_PER_NODE = 4;
  private static final int REPLICATION = 3;

  private final Path root;
  private final NodeEnvironment places;
  private final int shards;
  private final int founders;
  private final AtomicInteger numbers = new AtomicInteger();
  private final List<ServerProcess> nodes = new CopyOnWriteArrayList<>();
  private final List<ServerProcess> strays = new CopyOnWriteArrayList<>();
  private final Map<String, String> settings = new ConcurrentHashMap<>();
  private final Thread killer = new Thread(this::killAll, "kill-servers");

  /// Configures a cluster on loopback with its data and logs under `root`, without starting it.
  public ProcessCluster(Path root, int nodes, int shards) throws IOException {
    this(root, nodes, shards, NodeEnvironment.loopback());
  }

  /// Configures a cluster with its data and logs under `root`, without starting it. `places` gives
  /// each node its address and ports.
  public ProcessCluster(Path root, int nodes, int shards, NodeEnvironment places)
      throws IOException {
    this.root = Files.createDirectories(root).toAbsolutePath();
    this.places = places;
    this.shards = shards;
    this.founders = nodes;
    for (int i = 0; i < nodes; i++) {
      place(places.next());
    }
    String members = members(this.nodes);
    this.nodes.forEach(node -> node.set("RINGHOLD_MEMBERS", members));
    Files.createDirectories(node(0).dataDirectory());
    Files.write(initFile(), new byte[0]);
    Runtime.getRuntime().addShutdownHook(killer);
  }

  /// Takes back what the constructor did in the place of `kv-server init`. Servers of 0.3.0 and
  /// older found a cluster without that step, and refuse a directory with its file.
  public void undoInit() throws IOException {
    Files.delete(initFile());
  }

  private Path initFile() {
    return node(0).dataDirectory().resolve("init");
  }

  /// Sets an environment variable for all later starts of every node, including nodes added later.
  public void set(String variable, String value) {
    settings.put(variable, value);
    nodes.forEach(node -> node.set(variable, value));
  }

  /// Adds a node that will ask to join the cluster, without starting it.
  public ServerProcess addNode() throws IOException {
    ServerProcess node = place(places.next());
    joinsOthers(node);
    return node;
  }

  /// Points a node's `RINGHOLD_MEMBERS` at all other current nodes, so that it can join through
  /// them when it starts with an empty disk, even if the founding nodes have left.
  public void joinsOthers(ServerProcess node) {
    node.set("RINGHOLD_MEMBERS", members(nodes.stream().filter(other -> other != node).toList()));
  }

  private static String members(List<ServerProcess> nodes) {
    return nodes.stream()
        .map(node -> node.name() + "=" + node.environment().get("RINGHOLD_ADVERTISE"))
        .collect(Collectors.joining(","));
  }

  /// Kills a node that has left the cluster, and takes it off the list of [#nodes].
  public void removeNode(ServerProcess node) throws InterruptedException {
    nodes.remove(node);
    strays.add(node);
    node.kill();
  }

  private ServerProcess place(NodeEnvironment.Place place) {
    String name = "node-" + numbers.getAndIncrement();
    var environment = new HashMap<>(settings);
    environment.put("RINGHOLD_CLUSTER", "verify");
    environment.put("RINGHOLD_NODE", name);
    environment.put("RINGHOLD_DATA_DIR", root.resolve(name).toString());
    environment.put("RINGHOLD_ADVERTISE", place.addresses());
    environment.put("RINGHOLD_SHARDS", Integer.toString(shards));
    environment.put("RINGHOLD_REPLICATION", Integer.toString(Math.min(REPLICATION, founders)));
    environment.put("RINGHOLD_HOST", place.host());
    if (!InetAddress.ofLiteral(place.host()).isLoopbackAddress()) {
      environment.put("RINGHOLD_ALLOW_UNAUTHENTICATED", "true");
    }
    putPorts(environment, place.ports());
    var node = new ServerProcess(name, environment, place.launcher(), logOf(name));
    nodes.add(node);
    return node;
  }

  private static void putPorts(Map<String, String> environment, List<Integer> ports) {
    environment.put("RINGHOLD_GRPC_PORT", Integer.toString(ports.get(0)));
    environment.put("RINGHOLD_RAFT_PORT", Integer.toString(ports.get(1)));
    environment.put("RINGHOLD_HTTP_PORT", Integer.toString(ports.get(2)));
    environment.put("RINGHOLD_MANAGEMENT_PORT", Integer.toString(ports.get(3)));
  }

  private Path logOf(String server) {
    return root.resolve(server + ".log");
  }

  /// Starts all nodes that do not run, and waits until all are ready.
  public void start() {
    nodes.stream().filter(node -> !node.isRunning()).forEach(ServerProcess::start);
    awaitReady();
  }

  public void awaitReady() {
    nodes.forEach(ServerProcess::awaitReady);
  }

  public List<ServerProcess> nodes() {
    return List.copyOf(nodes);
  }

  public ServerProcess node(int number) {
    return nodes.get(number);
  }

  public ServerProcess node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  /// Configures an extra server like the node `of`, but on free ports and with `change` applied to
  /// its environment. It is not started, logs to `<name>.log`, and is killed with the cluster.
  public ServerProcess variant(String name, ServerProcess of, Consumer<Map<String, String>> change)
      throws IOException {
    var environment = new HashMap<>(of.environment());
    putPorts(environment, Ports.free(PORTS_PER_NODE));
    change.accept(environment);
    var variant = new ServerProcess(name, environment, of.launcher(), logOf(name));
    strays.add(variant);
    return variant;
  }

  public List<String> endpoints() {
    return nodes.stream().map(ProcessCluster::endpoint).toList();
  }

  /// Returns the `host:port` of a node's gRPC service.
  public static String endpoint(ServerProcess node) {
    return node.host() + ":" + node.environment().get("RINGHOLD_GRPC_PORT");
  }

  public List<Long> pids() {
    return nodes.stream().filter(ServerProcess::isRunning).map(ServerProcess::pid).toList();
  }

  public KvClient client() {
    return KvClient.connect(options());
  }

  public KvClient client(Duration deadline) {
    return KvClient.connect(options().withDeadline(deadline));
  }

  public KvClientOptions options() {
    return KvClientOptions.to(endpoints().toArray(String[]::new));
  }

  /// Returns the number of shards with which the cluster is founded.
  public int shardsAtFirst() {
    return shards;
  }

  /// Returns the node that leads the most shards, according to the client's cluster map.
  public ServerProcess busiestLeader(KvClient client) {
    Map<String, Long> led =
        client.clusterMap().shards().stream()
            .filter(shard -> shard.leader() != null)
            .collect(
                Collectors.groupingBy(
                    shard -> String.valueOf(shard.leader()), Collectors.counting()));
    return nodes.stream()
        .max(Comparator.comparingLong(node -> led.getOrDefault(node.name(), 0L)))
        .orElseThrow();
  }

  /// Kills all nodes at the same moment; returns when they are gone.
  public void kill() throws InterruptedException {
    nodes.forEach(ServerProcess::killAtOnce);
    for (ServerProcess node : nodes) {
      node.awaitEnd();
    }
  }

  /// Stops all nodes gracefully with SIGTERM, in parallel, and waits until they have exited.
  public void stop() throws InterruptedException {
    try (var stopping = Executors.newVirtualThreadPerTaskExecutor()) {
      stopping.invokeAll(nodes.stream().<Callable<Integer>>map(node -> node::stop).toList());
    }
  }

  /// The last lines of each server's output, for a person who wants to know why a test failed.
  public String lastOutputLines(int lines) {
    var words = new StringBuilder();
    for (ServerProcess server : servers()) {
      List<String> output = server.output();
      words.append("---- %s, the last of %d lines%n".formatted(server.name(), output.size()));
      output.stream()
          .skip(Math.max(0, output.size() - lines))
          .forEach(line -> words.append(line).append('\n'));
    }
    return words.toString();
  }

  /// Returns the current nodes, the removed nodes, and the extra servers made by [#variant].
  public List<ServerProcess> servers() {
    var servers = new ArrayList<>(nodes);
    servers.addAll(strays);
    return servers;
  }

  private void killAll() {
    servers().forEach(ServerProcess::retire);
  }

  /// Kills all servers that still run, and keeps their data.
  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(killer);
    killAll();
    try {
      for (ServerProcess server : servers()) {
        if (server.isRunning()) {
          server.awaitEnd();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
