package io.ringhold.verify.nemesis;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.ringhold.verify.NodeEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives each node of a test cluster its own wall clock, which can be set while the node runs.
///
/// libfaketime stands between a server and the system and adds what a file says. The monotonic
/// clock, by which a server waits and measures, stays true, as it does when a machine's clock is
/// set.
public final class FaketimeClocks implements NodeEnvironment, AutoCloseable {
  private static final List<Path> LIBRARIES =
      List.of(Path.of("/usr/lib"), Path.of("/usr/lib64"), Path.of("/usr/local/lib"));
  private static final String LIBRARY = "faketime/libfaketime.so.1";

  // libfaketime shares its state with processes that a process starts; one that is killed leaves it
  // behind, and the next one of the same number would end at once.
  private static final Path SHARED = Path.of("/dev/shm");
  private static final Pattern OF_PROCESS =
      Pattern.compile("(?:sem\\.)?faketime_(?:sem|shm)_(\\d+)");

  private final NodeEnvironment base;
  private final Path library;
  private final Path directory;
  private final Map<String, Path> offsets = new ConcurrentHashMap<>();

  private FaketimeClocks(NodeEnvironment base, Path library, Path directory) {
    this.base = base;
    this.library = library;
    this.directory = directory;
  }

  /// Whether libfaketime is installed, which is needed to shift a node's wall clock.
  public static boolean arePossible() {
    return library().isPresent();
  }

  /// Returns advice on what to install if clocks cannot be set.
  public static String howToGetThem() {
    return "there is no libfaketime here (Debian, Ubuntu: apt-get install faketime), so no clock is set";
  }

  private static Optional<Path> library() {
    return LIBRARIES.stream()
        .flatMap(FaketimeClocks::withSubdirectories)
        .map(directory -> directory.resolve(LIBRARY))
        .filter(Files::exists)
        .findFirst();
  }

  /// Lists a directory with its subdirectories, as Debian has one for each architecture.
  private static Stream<Path> withSubdirectories(Path directory) {
    try (Stream<Path> inside = Files.list(directory)) {
      return Stream.concat(Stream.of(directory), inside.sorted().toList().stream());
    } catch (IOException _) {
      return Stream.of();
    }
  }

  /// Wraps `base` so that nodes start under libfaketime, with their offset files in `directory`.
  public static FaketimeClocks over(NodeEnvironment base, Path directory) throws IOException {
    removeLeftBehind();
    return new FaketimeClocks(
        base,
        library().orElseThrow(() -> new IOException(howToGetThem())),
        Files.createDirectories(directory).toAbsolutePath());
  }

  @Override
  public Place next() throws IOException {
    Place place = base.next();
    Path offset = directory.resolve("clock-" + offsets.size());
    write(offset, Duration.ZERO);
    offsets.put(place.host() + ":" + place.ports().getFirst(), offset);
    return place.through(
        List.of(
            "env",
            "LD_PRELOAD=" + library,
            "FAKETIME_TIMESTAMP_FILE=" + offset,
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            // Without this setting, the timed waits of a JVM return at once.
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
            "NO_FAKE_STAT=1"));
  }

  /// Sets a node's clock; the node sees it within a second.
  ///
  /// @param node host:port of its gRPC service
  /// @param ahead the offset from the true time; negative for a clock that is behind
  void set(String node, Duration ahead) throws IOException {
    removeLeftBehind();
    Path offset = offsets.get(node);
    if (offset == null) {
      throw new IOException(node + " has no clock of its own");
    }
    write(offset, ahead);
  }

  /// Replaces an offset file atomically, because a server may read it at any time.
  private static void write(Path offset, Duration ahead) throws IOException {
    Path next = offset.resolveSibling(offset.getFileName() + ".next");
    Files.writeString(next, "%+d\n".formatted(ahead.toSeconds()));
    Files.move(next, offset, ATOMIC_MOVE);
  }

  void reset() throws IOException {
    for (Path offset : offsets.values()) {
      write(offset, Duration.ZERO);
    }
  }

  private static void removeLeftBehind() throws IOException {
    try (Stream<Path> files = Files.list(SHARED)) {
      for (Path file : files.toList()) {
        Matcher name = OF_PROCESS.matcher(file.getFileName().toString());
        if (name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
          // The files of other users cannot be deleted, and are theirs to clean up.
          var _ = file.toFile().delete();
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    removeLeftBehind();
  }
}
