package io.ringhold.server.membership;

import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The file `replicas`, which lists the shards that this node holds and whether it founded or
/// joined each group. At startup exactly these are opened, whatever else is on the disk. A shard is
/// listed before its replica counts as held, and removed after the replica is deleted.
///
/// How a replica began matters until its log has a configuration of its own: one that founded its
/// group knows the first voters, one that joined must wait to be told.
public final class ReplicaManifest {
  private static final String HEADER = "ringhold replicas 1";
  private static final String FILE = "replicas";

  public enum Origin {
    FOUNDED,
    JOINED
  }

  private final Path file;
  private Map<Integer, Origin> held;

  private ReplicaManifest(Path file, Map<Integer, Origin> held) {
    this.file = file;
    this.held = held;
  }

  /// Reads the manifest of a data directory. It lists no shards if the file does not exist yet.
  public static ReplicaManifest under(Path root) throws IOException, StartRefused {
    Path file = root.resolve(FILE);
    Map<Integer, Origin> held = new TreeMap<>();
    if (Files.exists(file)) {
      List<String> lines = ChecksummedFile.read(file, HEADER, 1);
      for (String line : lines.subList(1, lines.size())) {
        String[] words = line.split(" ", -1);
        held.put(Integer.parseInt(words[0]), Origin.valueOf(words[1]));
      }
    }
    return new ReplicaManifest(file, Collections.unmodifiableMap(held));
  }

  public boolean isWritten() {
    return Files.exists(file);
  }

  public synchronized Map<Integer, Origin> held() {
    return held;
  }

  public synchronized void found(List<Integer> shards) throws IOException {
    change(next -> shards.forEach(shard -> next.put(shard, Origin.FOUNDED)));
  }

  public synchronized void join(int shard) throws IOException {
    change(next -> next.put(shard, Origin.JOINED));
  }

  public synchronized void drop(int shard) throws IOException {
    change(next -> next.remove(shard));
  }

  /// Changes the list of held shards, on disk before in memory, so that a restart opens them all.
  private void change(Consumer<Map<Integer, Origin>> how) throws IOException {
    Map<Integer, Origin> next = new TreeMap<>(held);
    how.accept(next);
    List<String> lines = new ArrayList<>(List.of(HEADER));
    next.forEach((shard, origin) -> lines.add(shard + " " + origin));
    ChecksummedFile.write(file, lines);
    held = Collections.unmodifiableMap(next);
  }
}
