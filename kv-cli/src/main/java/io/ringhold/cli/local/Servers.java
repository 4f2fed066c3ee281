package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.launch.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/// Starts, awaits and stops the servers of one local cluster.
final class Servers {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final ClusterDirectory directory;
  private final Path home;
  private final Map<Integer, Child> children = new ConcurrentHashMap<>();
  private volatile boolean stopping;

  /// A server that this process has started itself, so that it learns how it ended.
  private record Child(Process process, ServerLog log) {}

  Servers(ClusterDirectory directory, Console console) {
    this.directory = directory;
    home = console.home();
  }

  void requireFreePorts(Cluster cluster, List<Cluster.Node> nodes) {
    for (Cluster.Node node : nodes) {
      for (int port : cluster.ports(node)) {
        try (var socket = new ServerSocket()) {
          socket.setReuseAddress(true);
          socket.bind(new InetSocketAddress(InetAddress.getByName(cluster.host()), port));
        } catch (IOException e) {
          throw Failure.refused(
              "port %d of %s is in use by another program, perhaps another local cluster; stop it, or choose other ports with --base-port"
                  .formatted(port, node.name()));
        }
      }
    }
  }

  /// Starts a node, and records its process. Does nothing if it runs already, or after [#stopAll].
  void start(int number) {
    directory.update(cluster -> {
      Cluster.Node node = cluster.node(number);
      return stopping || node.isRunning()
          ? cluster
          : cluster.with(node.started(launch(cluster, node)));
    });
  }

  private NodeProcess launch(Cluster cluster, Cluster.Node node) {
    var server = PackagedServer.in(node.build() == null ? home : Path.of(node.build()));
    Path log = directory.logOf(node);
    try {
      Files.createDirectories(log.getParent());
      ServerLog serverLog = ServerLog.markStart(log);
      var builder =
          new ProcessBuilder(command(server))
              .directory(server.app().toFile())
              .redirectInput(Redirect.from(new File("/dev/null")))
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(log.toFile()));
      builder.environment().putAll(environment(cluster, node));
      Process process = builder.start();
      children.put(node.number(), new Child(process, serverLog));
      return NodeProcess.of(process.toHandle());
    } catch (IOException e) {
      throw Failure.refused("cannot start " + node.name() + ": " + Failure.reason(e));
    }
  }

  private static List<String> command(PackagedServer server) {
    var command = new ArrayList<String>();
    // In its own session the server does not get Ctrl-C from the terminal. This process stops it
    // in order.
    Path setsid = Path.of("/usr/bin/setsid");
    if (Files.isExecutable(setsid)) {
      command.add(setsid.toString());
    }
    command.addAll(ServerCommand.of(server.module(), server.app(), List.of()));
    return command;
  }

  private Map<String, String> environment(Cluster cluster, Cluster.Node node) {
    var settings = new HashMap<String, String>();
    settings.put("RINGHOLD_CLUSTER", "local");
    settings.put("RINGHOLD_NODE", node.name());
    settings.put("RINGHOLD_DATA_DIR", directory.dataOf(node).toString());
    settings.put("RINGHOLD_REPLICATION", Integer.toString(cluster.replication()));
    settings.put("RINGHOLD_HOST", cluster.host());
    settings.put("RINGHOLD_GRPC_PORT", Integer.toString(cluster.grpcPort(node)));
    settings.put("RINGHOLD_RAFT_PORT", Integer.toString(cluster.raftPort(node)));
    settings.put("RINGHOLD_HTTP_PORT", Integer.toString(cluster.httpPort(node)));
    settings.put("RINGHOLD_MANAGEMENT_PORT", Integer.toString(cluster.managementPort(node)));
    if (directory.startsAsFounder(cluster, node)) {
      settings.put("RINGHOLD_MEMBERS", cluster.founderMembers());
    } else {
      settings.put("RINGHOLD_MEMBERS", cluster.seedMembers(node));
      settings.put("RINGHOLD_ADVERTISE", cluster.addresses(node));
    }
    return settings;
  }

  /// Waits until each of these nodes is ready, or is copying shards, in maintenance, or waiting to
  /// be admitted. Without a running majority no node can be ready, so a live one is then enough.
  /// Throws if a node exits, or after two minutes.
  ///
  /// @param reached is called for each node for which the waiting is over
  void awaitReady(List<Integer> numbers, BiConsumer<Cluster.Node, Health> reached)
      throws InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    var waiting = new ArrayList<>(numbers);
    while (!waiting.isEmpty()) {
      Cluster cluster = directory.read();
      boolean majority =
          cluster.nodes().stream().filter(Cluster.Node::isRunning).count()
              > cluster.nodes().size() / 2;
      for (int number : List.copyOf(waiting)) {
        Cluster.Node node = cluster.node(number);
        Health health = health(cluster, node, majority);
        if (health.endsStart(majority)) {
          waiting.remove(Integer.valueOf(number));
          reached.accept(node, health);
        } else if (node.stopped()) {
          throw Failure.unavailable(node.name() + " was stopped before it was ready");
        } else if (!node.isRunning()) {
          throw Failure.unavailable(node.name() + " did not start: " + exitReason(node));
        }
      }
      if (!waiting.isEmpty() && System.nanoTime() > deadline) {
        throw Failure.unavailable(
            "node-%d is not ready after %d s; its log: %s"
                .formatted(
                    waiting.getFirst(),
                    START_TIMEOUT.toSeconds(),
                    directory.logOf(cluster.node(waiting.getFirst()))));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static Health health(Cluster cluster, Cluster.Node node, boolean majority) {
    Health health = Health.of(cluster, node);
    return health == Health.LIVE && majority && LocalClient.hasWaiting(cluster, node)
        ? Health.WAITING
        : health;
  }

  /// Describes why a node exited: the reason in its log, the log's path, and any known exit code.
  String exitReason(Cluster.Node node) throws InterruptedException {
    Child child = children.get(node.number());
    if (child == null || !child.process().waitFor(1, TimeUnit.SECONDS)) {
      ServerLog log = new ServerLog(directory.logOf(node));
      return "%s (log: %s)".formatted(log.exitReason(), log.file());
    }
    return "%s (exit code %d, log: %s)"
        .formatted(child.log().exitReason(), child.process().exitValue(), child.log().file());
  }

  /// Stops one node, and records that as intended. It sends SIGKILL if `kill` is set, or else
  /// SIGTERM and, after 30 s, SIGKILL. Returns whether the node was running.
  boolean stop(int number, boolean kill) throws InterruptedException {
    Cluster cluster = markStopped(List.of(number));
    Cluster.Node node = cluster.node(number);
    boolean running = node.isRunning();
    if (kill && node.process() != null) {
      node.process().kill();
    }
    end(node);
    requireGone(cluster, node);
    return running;
  }

  /// Stops all nodes at the same time. Later calls of [#start] on this object do nothing.
  void stopAll() throws InterruptedException {
    stopping = true;
    Cluster cluster =
        markStopped(directory.read().nodes().stream().map(Cluster.Node::number).toList());
    for (Cluster.Node node : cluster.nodes()) {
      if (node.process() != null) {
        node.process().terminate();
      }
    }
    for (Cluster.Node node : cluster.nodes()) {
      end(node);
    }
    for (Cluster.Node node : cluster.nodes()) {
      requireGone(cluster, node);
    }
  }

  boolean isStopping() {
    return stopping;
  }

  /// Marks nodes as stopped on purpose in `cluster.json`, and returns the updated cluster. A failed
  /// write is ignored, so that nodes can be stopped on a full disk.
  private Cluster markStopped(List<Integer> numbers) {
    UnaryOperator<Cluster> mark =
        cluster -> {
          for (int number : numbers) {
            cluster = cluster.with(cluster.node(number).stoppedOnPurpose());
          }
          return cluster;
        };
    try {
      return directory.update(mark);
    } catch (UncheckedIOException e) {
      return mark.apply(directory.read());
    }
  }

  /// Sends SIGTERM and waits, and sends SIGKILL if the server is still alive after the timeout.
  private static void end(Cluster.Node node) throws InterruptedException {
    NodeProcess process = node.process();
    if (process != null) {
      process.terminate();
      if (!process.awaitEnd(STOP_TIMEOUT)) {
        process.kill();
        process.awaitEnd(STOP_TIMEOUT);
      }
    }
  }

  /// Throws unless the node's process has ended and nothing listens on its ports. Checking the
  /// ports catches a server that still runs but no longer matches the recorded process.
  private static void requireGone(Cluster cluster, Cluster.Node node) throws InterruptedException {
    if (node.process() == null) {
      return;
    }
    if (node.isRunning()) {
      throw Failure.unavailable(
          "%s is not stopped: process %d does not end"
              .formatted(node.name(), node.process().pid()));
    }
    long deadline = System.nanoTime() + PORT_TIMEOUT.toNanos();
    for (var port = portInUse(cluster, node); port.isPresent(); port = portInUse(cluster, node)) {
      if (System.nanoTime() > deadline) {
        throw Failure.unavailable(
            "%s is not stopped: a program still listens on its port %d. To see which one: ss -ltnp 'sport = :%d'"
                .formatted(node.name(), port.getAsInt(), port.getAsInt()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /// One of the node's ports on which a program listens. We connect to the port to find out,
  /// because binding it could disturb a server that is starting.
  static OptionalInt portInUse(Cluster cluster, Cluster.Node node) {
    return cluster.ports(node).stream()
        .mapToInt(port -> port)
        .filter(port -> isListening(cluster.host(), port))
        .findFirst();
  }

  private static boolean isListening(String host, int port) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), (int) POLL_INTERVAL.toMillis());
      return true;
    } catch (ConnectException _) {
      return false;
    } catch (IOException _) {
      return true; // somebody who is too busy to answer
    }
  }
}
