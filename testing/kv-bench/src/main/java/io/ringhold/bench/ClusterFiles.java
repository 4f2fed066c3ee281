package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Copies, measures and deletes the directory of a `kv local` cluster.
final class ClusterFiles {
  private static final String LOG_DIRECTORY = "log";

  private ClusterFiles() {}

  static String nodeName(int node) {
    return "node-" + node;
  }

  /// Copies a stopped cluster's directory, except the `server.log` files. SSTables never change, so
  /// they are hard-linked instead if both directories are on one file system.
  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    boolean canLink = Files.getFileStore(from).equals(Files.getFileStore(to));
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path copy = to.resolve(from.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else if (canLink && file.toString().endsWith(".sst")) {
          Files.createLink(copy, file);
        } else if (!file.endsWith("server.log")) {
          Files.copy(file, copy);
        }
      }
    }
  }

  /// Returns a running node's disk use, without its text logs in `log/`. Hard links count once.
  static long bytes(Path cluster, int node) throws IOException {
    return bytes(cluster.resolve(nodeName(node)));
  }

  /// Returns the total size of a running node's storage engine files, including half-written ones.
  static long tableBytes(Path cluster, int node) throws IOException {
    return bytes(cluster.resolve(nodeName(node), "shards"));
  }

  /// Removes all files of a node's data from the page cache.
  static void evictFromPageCache(Path cluster, int node) throws IOException {
    for (Path file : dataFiles(cluster.resolve(nodeName(node))).keySet()) {
      PageCache.evict(file);
    }
  }

  private static long bytes(Path data) throws IOException {
    Map<Object, Long> sizes = new HashMap<>();
    dataFiles(data)
        .forEach((file, attributes) ->
            sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size()));
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static Map<Path, BasicFileAttributes> dataFiles(Path data) throws IOException {
    Map<Path, BasicFileAttributes> files = new HashMap<>();
    Files.walkFileTree(
        data,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (!file.startsWith(data.resolve(LOG_DIRECTORY))) {
              files.put(file, attributes);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            // The node deletes files all the time.
            return e instanceof NoSuchFileException
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        });
    return files;
  }

  /// Hard-links each node's `server.log` into `logs`, so that it outlives the cluster's directory.
  static void keepLogs(Path cluster, Path logs) throws IOException {
    for (int node = 0; Files.isDirectory(cluster.resolve(nodeName(node))); node++) {
      Path log = cluster.resolve(nodeName(node), LOG_DIRECTORY, "server.log");
      Path kept = logs.resolve(cluster.getFileName() + "-" + nodeName(node) + ".log");
      if (Files.exists(log) && !Files.exists(kept)) {
        Files.createLink(kept, log);
      }
    }
  }

  static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
