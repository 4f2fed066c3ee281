package io.ringhold.server.membership;

import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the zones and the cluster id from the files of a directory, such as a mounted ConfigMap.
/// The files may appear and change while the node runs, so they are read on each use.
///
/// - `zones`: lines `machine=zone`; nothing behind the `=` means that the machine is in no zone,
///   and an empty file means that no machine is in one
/// - `cluster-id`: the id of the cluster; the file exists only once the cluster is founded
/// - `init`: any content; it permits founding the cluster as long as there is no `cluster-id`
///
/// @param directory null if no directory is configured
public record ClusterInfo(@Nullable Path directory) {
  public static final ClusterInfo NONE = new ClusterInfo(null);

  private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

  /// @throws StartRefused if the directory does not exist
  public static ClusterInfo in(Path directory) throws StartRefused {
    if (!Files.isDirectory(directory)) {
      throw new StartRefused(
          "ringhold.cluster-info-dir is %s, and that is no directory".formatted(directory));
    }
    return new ClusterInfo(directory);
  }

  /// Returns the id in the file `cluster-id`, or empty if that file is missing or blank.
  public Optional<String> clusterId() throws IOException {
    return read("cluster-id").map(String::strip).filter(id -> !id.isEmpty());
  }

  /// Whether the file `init` is there.
  boolean hasInit() throws IOException {
    return read("init").isPresent();
  }

  /// Returns a machine's zone from the file `zones`, or "" if the file is blank or gives it no
  /// zone. The result is absent if the file is missing, or lists only other machines.
  public Optional<String> zoneOf(String machine) throws IOException {
    Optional<String> zones = read("zones");
    if (zones.filter(String::isBlank).isPresent()) {
      return Optional.of("");
    }
    String beginning = machine + "=";
    return zones.stream()
        .flatMap(String::lines)
        .map(String::strip)
        .filter(line -> line.startsWith(beginning))
        .map(line -> line.substring(beginning.length()).strip())
        .findFirst();
  }

  /// Waits until the `zones` file lists the machine, and returns its zone, or nothing on a timeout.
  public Optional<String> awaitZone(String machine, Duration timeout)
      throws IOException, InterruptedException {
    Deadline end = Deadline.in(timeout);
    Optional<String> zone = zoneOf(machine);
    while (directory != null && zone.isEmpty() && !end.isOver()) {
      Thread.sleep(LOOK_AGAIN);
      zone = zoneOf(machine);
    }
    return zone;
  }

  private Optional<String> read(String file) throws IOException {
    if (directory == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(Files.readString(directory.resolve(file)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }
}
