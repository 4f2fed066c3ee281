package io.ringhold.verify.nemesis;

import io.ringhold.verify.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A copy of a running node's files from one moment, as a storage system makes it.
public record VolumeSnapshot(ServerProcess node, Path copy) {
  /// The wait after SIGSTOP, in which the process finishes the system calls that it has begun.
  private static final int FREEZE_MILLIS = 500;

  public static VolumeSnapshot of(ServerProcess node) throws IOException, InterruptedException {
    Path copy = node.dataDirectory().resolveSibling(node.name() + "-snapshot");
    node.freeze();
    try {
      Thread.sleep(FREEZE_MILLIS);
      Shell.run(List.of("cp", "-R", filesOf(node) + "/.", copy.toString()));
    } finally {
      node.thaw();
    }
    return new VolumeSnapshot(node, copy);
  }

  /// Returns a node's data directory, through `/proc` if only its process has the disk mounted.
  private static Path filesOf(ServerProcess node) {
    Path directory = node.dataDirectory();
    return Files.exists(directory.resolve("disk"))
        ? PowerCutDisks.seenBy(node.pid(), directory)
        : directory;
  }

  /// Whether `witness` has recorded a later progress marker of this node's disk than the snapshot
  /// holds. Only then can the cluster detect that the disk was rolled back to the snapshot.
  public boolean isOutdatedFor(ServerProcess witness) {
    String storeId = values(copy.resolve("identity"), "store=").findFirst().orElseThrow();
    long[] copied = mark(values(copy.resolve("marks"), "run=").reduce("0 0", (_, last) -> last));
    return values(filesOf(witness).resolve("marks"), "peer=")
        .anyMatch(peer -> peer.endsWith(storeId) && Arrays.compare(mark(peer), copied) > 0);
  }

  private static long[] mark(String value) {
    return Stream.of(value.split(" ", -1)).limit(2).mapToLong(Long::parseLong).toArray();
  }

  private static Stream<String> values(Path file, String name) {
    try {
      return Files.readAllLines(file).stream()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(name.length()));
    } catch (IOException _) {
      // The node has not written the file yet, or it is down and its disk is not mounted.
      return Stream.empty();
    }
  }

  /// Kills the node, and replaces its data directory with this snapshot.
  public void restore() throws IOException, InterruptedException {
    wipe(node);
    Files.move(copy, node.dataDirectory());
  }

  static void wipe(ServerProcess node) throws IOException, InterruptedException {
    node.kill();
    try (Stream<Path> files = Files.walk(node.dataDirectory())) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
