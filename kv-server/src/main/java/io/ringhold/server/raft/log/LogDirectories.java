package io.ringhold.server.raft.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.raft.ratis.JoinPoint;
import io.ringhold.server.raft.ratis.LogTailRepair;
import io.ringhold.server.raft.ratis.VotersFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;

/// Creates, moves, repairs and clears the directories of the shards' Raft logs.
///
/// Ratis opens every group that it finds in its storage directory, all or nothing, and with no
/// peers. So at start all of them are parked beside it, and each is moved back in right before its
/// group is added.
public record LogDirectories(Path served, Path parked) {
  private static final String FILES = "current";
  private static final String VOTES = "raft-meta";
  private static final String SYNCED = "synced";
  private static final String SYNCED_HEADER = "ringhold synced log 1";

  public static LogDirectories under(Path root) throws IOException {
    LogDirectories logs = new LogDirectories(root.resolve("raft"), root.resolve("raft-parked"));
    Files.createDirectories(logs.served());
    Files.createDirectories(logs.parked());
    return logs;
  }

  public void parkAll() throws IOException {
    for (Path log : DirectoryTrees.children(served).stream().filter(Files::isDirectory).toList()) {
      Files.move(log, parked.resolve(log.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
    DirectoryTrees.force(parked);
    DirectoryTrees.force(served);
  }

  /// Whether a closed group's log has segment files. A dropped replica keeps only term and vote.
  public boolean hasEntries(UUID group) throws IOException {
    return !segments(parkedFiles(group)).isEmpty();
  }

  /// Whether a closed group's log directory has the file with the replica's term and vote.
  public boolean hasVotes(UUID group) {
    return Files.exists(parkedFiles(group).resolve(VOTES));
  }

  /// Creates the log directory of a new group that starts from an existing state, without entries.
  ///
  /// @param term the last term that wrote to that state. The first leader is elected in a later one
  /// @param configuration an encoded Ratis log entry that names the first voters
  public void begin(UUID group, long term, byte[] configuration) throws IOException {
    Path files = parkedFiles(group);
    Files.createDirectories(files);
    write(files.resolve(VotersFile.NAME), configuration);
    writeVotes(files.resolve(VOTES), term);
    DirectoryTrees.force(files);
    DirectoryTrees.force(parked.resolve(group.toString()));
    DirectoryTrees.force(parked);
  }

  /// Writes this term without a vote, so that the replica can no longer vote in an earlier term.
  private static void writeVotes(Path file, long term) throws IOException {
    write(file, "term=%d\nvotedFor=\n".formatted(term).getBytes(ISO_8859_1));
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.write(part, bytes);
    replace(file, part);
  }

  private static void replace(Path file, Path part) throws IOException {
    try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /// Truncates a torn write at the end of a group's log and syncs the rest, before it is opened.
  ///
  /// @param durable the last index whose entry is in the tables; -1 when they are empty
  /// @return the number of bytes that were removed
  /// @throws IOException when entries are gone that had been synced and are not in the tables
  public long repairTail(UUID group, long durable) throws IOException {
    long synced = synced(group);
    List<Segment> segments = segments(servedFiles(group));
    LogTailRepair.Tail tail =
        segments.isEmpty()
            ? new LogTailRepair.Tail(-1, 0, 0)
            : repairTail(segments.getLast(), Math.max(durable, synced));
    if (Math.max(tail.last(), durable) < synced) {
      throw new IOException(
          "its Raft log in %s can be read up to index %d and had been synced up to %d: what is missing may have been acknowledged; replace the replica"
              .formatted(servedFiles(group), tail.last(), synced));
    }
    return tail.torn();
  }

  /// Truncates a torn write in the newest segment. All entries of a closed segment count as synced.
  private static LogTailRepair.Tail repairTail(Segment newest, long synced) throws IOException {
    boolean closed = newest.last() != Long.MAX_VALUE;
    return LogTailRepair.repair(newest.file(), newest.first(), closed ? newest.last() : synced);
  }

  /// Makes two repairs to a group's voters file. If a full disk has emptied it, it is restored from
  /// its copy. If its voters came with an InstallSnapshot request and their index is above
  /// `durable`, they get an index before all entries of the log.
  ///
  /// Ratis 3.3.0 stores such voters under their index in the leader's log, which this log may not
  /// have reached. An entry before that index would make Ratis go back to the initial voters. An
  /// entry with other voters would be overridden by the file after a restart, or, if it has the
  /// same index, make the start fail.
  ///
  /// @param durable the last index whose entry is in the tables; -1 when they are empty
  public void repairVoters(UUID group, long durable) throws IOException {
    votersFile(group).repair();
    // Voters from a snapshot notice have term 0. Those from an applied entry have its term.
    if (votersFile(group).read() instanceof LogEntryProto voters
        && voters.getTerm() == 0
        && voters.getIndex() > durable) {
      List<Segment> segments = segments(servedFiles(group));
      long before = segments.isEmpty() ? durable : segments.getFirst().first() - 1;
      // Ratis accepts any index except INVALID_LOG_INDEX.
      long index = before == RaftLog.INVALID_LOG_INDEX ? before - 1 : before;
      store(group, voters.toBuilder().setIndex(index).build());
    }
  }

  /// Writes this configuration to the group's voters file, unless the file's is at least as new.
  void keepVoters(UUID group, RaftConfiguration voters) throws IOException {
    long index = voters.getLogEntryIndex();
    LogEntryProto stored = votersFile(group).read();
    if (index >= 0 && (stored == null || stored.getIndex() < index)) {
      store(group, LogProtoUtils.toLogEntryProto(voters, null, index));
    }
  }

  /// Returns the segment files of a group's log in Ratis' storage directory, oldest first.
  public List<Path> segmentFiles(UUID group) throws IOException {
    return segments(servedFiles(group)).stream().map(Segment::file).toList();
  }

  public VotersFile votersFile(UUID group) {
    return new VotersFile(servedFiles(group));
  }

  private void store(UUID group, LogEntryProto voters) throws IOException {
    write(servedFiles(group).resolve(VotersFile.NAME), voters.toByteArray());
    DirectoryTrees.force(servedFiles(group));
  }

  /// Records in a file the index up to which a group's log is synced and will never be overwritten.
  public void noteSynced(UUID group, long index) throws IOException {
    ChecksummedFile.write(
        servedFiles(group).resolve(SYNCED), List.of(SYNCED_HEADER, "index=" + index));
  }

  /// Returns the index up to which a group's log was last recorded as synced, or -1 if unknown.
  public long synced(UUID group) throws IOException {
    try {
      List<String> lines =
          ChecksummedFile.read(servedFiles(group).resolve(SYNCED), SYNCED_HEADER, 2);
      return Long.parseLong(ChecksummedFile.value(lines.get(1)));
    } catch (NoSuchFileException | StartRefused _) {
      return -1;
    }
  }

  /// Rewrites and syncs a closed group's log segments. After a failed fsync, the kernel may return
  /// bytes that are not on the disk, so the log can be trusted only once it has been written again.
  public void rewriteEntries(UUID group) throws IOException {
    for (Segment segment : segments(parkedFiles(group))) {
      Path copy = segment.file().resolveSibling("rewritten");
      Files.copy(segment.file(), copy, StandardCopyOption.REPLACE_EXISTING);
      replace(segment.file(), copy);
    }
    if (Files.isDirectory(parkedFiles(group))) {
      DirectoryTrees.force(parkedFiles(group));
    }
  }

  /// Deletes all entries of a closed group's log; its term, vote, voters and [JoinPoint] stay.
  public void discardEntries(UUID group) throws IOException {
    deleteAllBut(
        parkedFiles(group), Set.of(VOTES, VotersFile.NAME, VotersFile.COPY, JoinPoint.NAME));
  }

  /// Deletes a closed group's log except its term and vote, which prevent a second vote in a term.
  public void discardAllButVotes(UUID group) throws IOException {
    deleteAllBut(parkedFiles(group), Set.of(VOTES));
    // A group that failed to start may still hold this lock file, and the next one needs its own.
    Files.deleteIfExists(parked.resolve(group.toString()).resolve("in_use.lock"));
  }

  /// Rewrites a group's term and vote file if it names no term, as Ratis 3.3.0 leaves it empty on a
  /// full disk. The file gets no vote, and a term that is at least the current time in ms.
  ///
  /// The last vote is then unknown, so the next one must be in a term that no election can have
  /// reached. An election takes over a millisecond, so the time in ms since 1970 is such a term.
  ///
  /// @param durableTerm the term of the last entry in the tables. It may come from an earlier
  ///   repair with a clock that was ahead
  /// @return whether the term had been lost
  public boolean repairVotes(UUID group, long durableTerm) throws IOException {
    Path votes = servedFiles(group).resolve(VOTES);
    if (!Files.exists(votes)
        || Files.readString(votes, ISO_8859_1)
            .lines()
            .anyMatch(line -> line.matches("term=\\d+"))) {
      return false;
    }
    writeVotes(
        votes, Math.max(System.currentTimeMillis(), durableTerm + Duration.ofDays(1).toMillis()));
    DirectoryTrees.force(servedFiles(group));
    return true;
  }

  private static void deleteAllBut(Path directory, Set<String> kept) throws IOException {
    if (Files.isDirectory(directory)) {
      for (Path file : DirectoryTrees.children(directory)) {
        if (!kept.contains(file.getFileName().toString())) {
          Files.delete(file);
        }
      }
      DirectoryTrees.force(directory);
    }
  }

  private Path servedFiles(UUID group) {
    return served.resolve(group.toString()).resolve(FILES);
  }

  private Path parkedFiles(UUID group) {
    return parked.resolve(group.toString()).resolve(FILES);
  }

  private static List<Segment> segments(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    return DirectoryTrees.children(directory).stream()
        .map(Segment::of)
        .flatMap(Optional::stream)
        .sorted(Comparator.comparingLong(Segment::first))
        .toList();
  }

  /// @param last the index of a closed segment's last entry; [Long#MAX_VALUE] for the open segment
  private record Segment(Path file, long first, long last) {
    private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");

    static Optional<Segment> of(Path file) {
      Matcher name = NAME.matcher(file.getFileName().toString());
      if (!name.matches()) {
        return Optional.empty();
      }
      return Optional.of(
          name.group(3) == null
              ? new Segment(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))
              : new Segment(file, Long.parseLong(name.group(3)), Long.MAX_VALUE));
    }
  }

  /// Returns the sizes of the segments of an open group's log, or none while it is being closed.
  public LogSizes sizes(UUID group) {
    try {
      return new LogSizes(
          segments(servedFiles(group)).stream()
              .map(segment -> new LogSizes.Segment(segment.last(), size(segment.file())))
              .toList());
    } catch (IOException _) {
      return new LogSizes(List.of());
    }
  }

  /// Moves a closed group's log out of Ratis' storage directory, so that Ratis does not open it.
  public void park(UUID group) throws IOException {
    Path log = served.resolve(group.toString());
    if (Files.isDirectory(log)) {
      Files.move(log, parked.resolve(group.toString()), StandardCopyOption.ATOMIC_MOVE);
      DirectoryTrees.force(parked);
      DirectoryTrees.force(served);
    }
  }

  public void serve(UUID group) throws IOException {
    Path log = parked.resolve(group.toString());
    if (Files.isDirectory(log)) {
      Files.move(log, served.resolve(group.toString()), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /// Syncs the directories of an open group's log. Ratis syncs none, so a power cut could otherwise
  /// lose the log of a new group that has already voted.
  public void force(UUID group) throws IOException {
    Path log = served.resolve(group.toString());
    DirectoryTrees.force(log.resolve(FILES));
    DirectoryTrees.force(log);
    DirectoryTrees.force(served);
  }

  /// Returns the size of an open group's log files, or 0 if they cannot be listed.
  public long bytes(UUID group) {
    try {
      return DirectoryTrees.children(servedFiles(group)).stream()
          .mapToLong(LogDirectories::size)
          .sum();
    } catch (IOException _) {
      return 0;
    }
  }

  private static long size(Path file) {
    return file.toFile().length();
  }
}
