package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.fixtures.Authority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A copy of all that a release has stored, as `testing/compatibility/write-data` packed it.
record StoredData(Path directory) {
  static StoredData of(Release release, Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(release.data().resolve("stored.zip"));
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(file.toString().substring(1)));
      }
    }
    return new StoredData(directory);
  }

  /// The disks of another cluster in the archive. docs/internals/releasing.md lists the parts.
  StoredData part(String name) {
    return new StoredData(directory.resolve(name));
  }

  /// For commands that need no cluster.
  Answers alone() {
    return new Answers(directory, Map.of());
  }

  /// For commands that bring the data into another cluster.
  Answers in(ProcessCluster cluster) {
    return new Answers(
        directory, Map.of("RINGHOLD_ENDPOINTS", String.join(",", cluster.endpoints())));
  }

  /// Starts today's servers on the data directories, and waits until all shards are whole.
  Answers start(Clusters clusters) throws Exception {
    Running running = launch(clusters);
    running.waitFor("all shards to be whole", () -> running.answers().succeeds("health"));
    return running.answers();
  }

  record Running(List<ServerProcess> nodes, Answers answers) {
    void waitFor(String what, Callable<Boolean> condition) {
      await(what)
          .atMost(Duration.ofSeconds(90))
          .pollInterval(Duration.ofMillis(500))
          .failFast("a node has ended", () -> !nodes.stream().allMatch(ServerProcess::isRunning))
          .until(condition);
    }
  }

  /// Starts today's servers on the data directories, and does not wait for them.
  ///
  /// The data holds the nodes' host names and ports, which can never change. So a hosts file gives
  /// the names an address of the loopback network on which the ports are free.
  Running launch(Clusters clusters) throws Exception {
    List<String> names =
        Stream.of("node-0", "node-1", "node-2")
            .filter(name -> Files.exists(directory.resolve(name)))
            .toList();
    var hosts = new ArrayList<String>();
    var ports = new ArrayList<Integer>();
    for (String name : names) {
      hosts.add(name + ".archive.invalid");
      ports.add(Integer.valueOf(settings(name).getProperty("RINGHOLD_GRPC_PORT")));
      ports.add(Integer.valueOf(settings(name).getProperty("RINGHOLD_RAFT_PORT")));
    }
    String address = addressWithFree(ports);
    Path hostsFile =
        Files.write(
            directory.resolve("hosts"),
            List.of(address + " " + String.join(" ", hosts), "127.0.0.1 localhost"));
    Path certificates = certificates(hosts);
    ProcessCluster cluster = clusters.prepare(names.size(), 1);
    var connectTo = new ArrayList<String>();
    for (ServerProcess node : cluster.nodes()) {
      String stored = names.get(connectTo.size());
      settings(stored).forEach((name, value) -> node.set((String) name, (String) value));
      node.set("RINGHOLD_DATA_DIR", directory.resolve(stored).toString());
      node.set("RINGHOLD_HOST", address);
      node.set("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hostsFile);
      // Passwords are checked only over TLS. All other questions do without.
      node.set("RINGHOLD_TLS_DIR", certificates.toString());
      node.set("RINGHOLD_PLAINTEXT", "send");
      // This is the upgrade step for nodes whose peers may not be on loopback.
      node.set("RINGHOLD_ALLOW_UNAUTHENTICATED", "true");
      node.start();
      String endpoint = ProcessCluster.endpoint(node);
      connectTo.add(endpoint.replace(address, hosts.get(connectTo.size())) + "=" + endpoint);
    }
    var answers =
        new Answers(
            directory,
            Map.of(
                "RINGHOLD_ENDPOINTS",
                hosts.getFirst() + ":" + ports.getFirst(),
                "RINGHOLD_CONNECT_TO",
                String.join(",", connectTo)));
    return new Running(cluster.nodes(), answers);
  }

  private Properties settings(String node) throws IOException {
    var settings = new Properties();
    try (var reader = Files.newBufferedReader(directory.resolve(node + ".properties"))) {
      settings.load(reader);
    }
    return settings;
  }

  /// The process id keeps several runs on one machine apart. macOS has only 127.0.0.1.
  private static String addressWithFree(List<Integer> ports) throws IOException {
    long pid = ProcessHandle.current().pid();
    String own = "127.%d.%d.%d".formatted(1 + (pid >> 16) % 254, (pid >> 8) % 256, pid % 256);
    for (String address : List.of(own, "127.0.0.1")) {
      if (ports.stream().allMatch(port -> isFree(address, port))) {
        return address;
      }
    }
    throw new IOException(
        "the stored cluster was not started: end the program that listens on one of its ports "
            + ports);
  }

  private static boolean isFree(String address, int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getByName(address))) {
      return socket.isBound();
    } catch (IOException _) {
      return false;
    }
  }

  /// New ones each time, because stored ones would expire.
  private Path certificates(List<String> hosts) throws Exception {
    Path files = Files.createDirectory(directory.resolve("tls"));
    var authority = new Authority();
    String names = hosts.stream().map(host -> ",dns:" + host).collect(Collectors.joining());
    var node = authority.identity("uri:ringhold://archive/node" + names);
    Files.writeString(files.resolve("ca.crt"), authority.pem());
    Files.writeString(files.resolve("tls.crt"), node.certificate());
    Files.writeString(files.resolve("tls.key"), node.key());
    return files;
  }

  /// Moves the first byte of a text behind its second, in the files below `path` with that ending.
  void moveAByte(String path, String ending, String text) throws IOException {
    String moved = "" + text.charAt(1) + text.charAt(0) + text.substring(2);
    int changed = 0;
    try (Stream<Path> files = Files.walk(directory.resolve(path))) {
      for (Path file : files.filter(file -> file.toString().endsWith(ending)).toList()) {
        String content = Files.readString(file, ISO_8859_1);
        int at = content.indexOf(text);
        if (at >= 0) {
          String behind = content.substring(at + text.length());
          Files.writeString(file, content.substring(0, at) + moved + behind, ISO_8859_1);
          changed++;
        }
      }
    }
    assertThat(changed).as("files with '%s'", text).isPositive();
  }
}
