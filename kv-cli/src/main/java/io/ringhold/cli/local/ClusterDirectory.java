package io.ringhold.cli.local;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The data directory of a local cluster: `cluster.json`, and a directory for each node with its
/// data and its log.
record ClusterDirectory(Path path) {
  /// The directory that `--data` names, else the one that was used last.
  static ClusterDirectory of(String data, Console console) {
    if (!data.isEmpty()) {
      return new ClusterDirectory(Path.of(data).toAbsolutePath().normalize());
    }
    return LastCluster.directory(console.environment())
        .map(ClusterDirectory::new)
        .orElseThrow(() ->
            Failure.usage("no local cluster has been used yet; give its directory: --data DIR"));
  }

  private Path file() {
    return path.resolve("cluster.json");
  }

  Path dataOf(Cluster.Node node) {
    return path.resolve(node.name());
  }

  Path logOf(Cluster.Node node) {
    return dataOf(node).resolve("log").resolve("server.log");
  }

  /// Whether to start a node with the member list that bootstraps the cluster. That is so for a
  /// founding node, unless its disk is empty and a non-founding node has joined: the founders may
  /// all be gone then.
  boolean startsAsFounder(Cluster cluster, Cluster.Node node) {
    return cluster.isFounder(node)
        && (hasJoined(node)
            || cluster.nodes().stream()
                .noneMatch(other -> !cluster.isFounder(other) && hasJoined(other)));
  }

  /// Whether a node has joined the cluster: its directory has the files `identity` and `cluster`. A
  /// node whose directory is emptied while it runs may write `cluster` again, but never `identity`.
  private boolean hasJoined(Cluster.Node node) {
    return has(node, "identity") && has(node, "cluster");
  }

  private boolean has(Cluster.Node node, String file) {
    return Files.exists(dataOf(node).resolve(file));
  }

  /// Returns the lowest node number that is free and has no directory left. A founding node's
  /// number is never reused: the cluster would take the new node for that founder with a lost disk.
  int unusedNumber(Cluster cluster) {
    return IntStream.range(cluster.founders(), Cluster.NUMBERS)
        .filter(number -> cluster.find(number).isEmpty())
        .filter(number -> !Files.exists(dataOf(Cluster.Node.fresh(number))))
        .findFirst()
        .orElseThrow(() -> Failure.refused("this cluster has used all of its node numbers"));
  }

  /// Deletes all that a node has stored; its log stays.
  void wipe(Cluster.Node node) {
    Path data = dataOf(node);
    Path log = logOf(node).getParent();
    try (var files = Files.walk(data)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.startsWith(log) && !file.equals(data)) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("cannot empty " + data + ": " + Failure.reason(e), e));
    }
  }

  boolean holdsCluster() {
    return Files.exists(file());
  }

  Cluster read() {
    try {
      return Cluster.parse(Files.readString(file()));
    } catch (Json.SyntaxException e) {
      throw Failure.refused(
          file() + " is damaged (" + e.getMessage() + "); the data of the nodes is not affected");
    } catch (IOException e) {
      throw Failure.refused(
          "there is no local cluster in " + path + "; start one: kv local up --data " + path);
    }
  }

  /// Throws if no node has data or may found the cluster, because all would then wait for ever.
  void requireData(Cluster cluster) {
    // A founder writes its roster before it deletes `init`, so this order misses neither.
    if (!Files.exists(initFile())
        && cluster.nodes().stream().noneMatch(node -> has(node, "roster") || hasJoined(node))) {
      throw Failure.refused(
          "the directories of all nodes in %s have lost their data, so no node was started. Put them back. Or delete %s to begin with a new, empty cluster: kv local up"
              .formatted(path, path));
    }
  }

  /// The file that `kv-server init` writes, and that the first node deletes when it has founded.
  private Path initFile() {
    return dataOf(Cluster.Node.fresh(0)).resolve("init");
  }

  /// Creates the directory of a new cluster, and permits its first node to found it.
  void found(Cluster cluster) {
    try {
      Files.createDirectories(dataOf(Cluster.Node.fresh(0)));
      Files.write(initFile(), new byte[0]);
      write(cluster);
    } catch (IOException e) {
      throw Failure.usage("cannot create a cluster in " + path + ": " + Failure.reason(e));
    }
  }

  /// Changes `cluster.json` under a lock, which also excludes other `kv` processes.
  Cluster update(UnaryOperator<Cluster> change) {
    synchronized (ClusterDirectory.class) { // a file lock only keeps other processes out
      try (FileChannel channel = FileChannel.open(path.resolve("cluster.lock"), CREATE, WRITE);
          FileLock _ = channel.lock()) {
        Cluster changed = change.apply(read());
        write(changed);
        return changed;
      } catch (IOException e) {
        throw new UncheckedIOException(
            new IOException("cannot write " + file() + ": " + Failure.reason(e), e));
      }
    }
  }

  private void write(Cluster cluster) throws IOException {
    Path next = path.resolve("cluster.json.next");
    Files.writeString(next, cluster.toJson() + "\n");
    Files.move(next, file(), ATOMIC_MOVE);
  }
}
