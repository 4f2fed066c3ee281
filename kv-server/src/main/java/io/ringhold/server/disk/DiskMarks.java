package io.ringhold.server.disk;

import static io.ringhold.server.disk.ChecksummedFile.value;

import io.ringhold.server.disk.DiskHistory.Mark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.random.RandomGenerator;

/// The file `marks` for detecting disk rollbacks: this disk's [DiskHistory], and the last mark that
/// each peer has reported. A mark is synced before it is published, so no crash or power cut leaves
/// the disk behind a mark that another node remembers.
public final class DiskMarks {
  private static final String HEADER = "ringhold marks 1";
  private static final String FILE = "marks";

  /// The bound of the random number added to a node start's id, so that copies of a disk differ.
  private static final long RUN_JITTER = 1_000_000;

  private final Path file;
  private final Map<String, Mark> peers;
  private long run;
  private volatile DiskHistory history;

  private DiskMarks(Path file, DiskHistory history, Map<String, Mark> peers, long run) {
    this.file = file;
    this.history = history;
    this.peers = peers;
    this.run = run;
  }

  /// Loads the progress marks in `root`, if any, and gives this node start an id above all in them.
  public static DiskMarks under(Path root, InstantSource clock, RandomGenerator random)
      throws IOException, StartRefused {
    Path file = root.resolve(FILE);
    DiskHistory history = DiskHistory.EMPTY;
    Map<String, Mark> peers = new ConcurrentSkipListMap<>();
    if (Files.exists(file)) {
      // The last process may have been killed between renaming the file and syncing its name.
      DirectoryTrees.force(root);
      List<String> lines = ChecksummedFile.read(file, HEADER, 2);
      List<Mark> runs = new ArrayList<>();
      for (String line : lines.subList(2, lines.size())) {
        String[] words = value(line).split(" ", -1);
        var mark = new Mark(Long.parseLong(words[0]), Long.parseLong(words[1]));
        if (line.startsWith("run=")) {
          runs.add(mark);
        } else {
          peers.put(words[2], mark);
        }
      }
      history = new DiskHistory(Long.parseLong(value(lines.get(1))), runs);
    }
    long run = Math.max(history.lastRun(), clock.millis() * 1_000) + random.nextLong(1, RUN_JITTER);
    return new DiskMarks(file, history, peers, run);
  }

  /// Returns the progress marks that this disk has synced, which peers use to detect a rollback.
  public DiskHistory history() {
    return history;
  }

  public Optional<Mark> lastOf(String storeId) {
    return Optional.ofNullable(peers.get(storeId));
  }

  /// Remembers the latest progress mark that a peer has `reported`; the next [#advance] stores it.
  /// A report that lacks the mark remembered so far is stale or from a rollback, and is ignored.
  public void remember(String storeId, DiskHistory reported) {
    if (!reported.runs().isEmpty()) {
      peers.merge(
          storeId, reported.runs().getLast(), (old, last) -> reported.contains(old) ? last : old);
    }
  }

  /// Raises this disk's progress counter, which reveals a rollback, and blocks until it is synced.
  public synchronized void advance() throws IOException {
    write(history.advancedIn(run));
  }

  /// Accepts a rollback: durably makes this disk claim every progress mark of the node starts up to
  /// `lostRun`, so that peers no longer detect that it lacks them.
  public synchronized void forgetUpTo(long lostRun) throws IOException {
    long horizon = Math.max(run, lostRun);
    run = horizon + 1;
    write(new DiskHistory(horizon, List.of()));
  }

  private void write(DiskHistory next) throws IOException {
    List<String> lines = new ArrayList<>(List.of(HEADER, "horizon=" + next.horizon()));
    next.runs().forEach(mark -> lines.add("run=" + text(mark)));
    peers.forEach((storeId, mark) -> lines.add("peer=" + text(mark) + " " + storeId));
    ChecksummedFile.write(file, lines);
    history = next;
  }

  private static String text(Mark mark) {
    return mark.run() + " " + mark.tick();
  }
}
