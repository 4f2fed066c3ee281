package io.ringhold.backup;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.api.v1.Change;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.CheckpointEdits;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One shard of a backup, ready to be rebuilt any number of times. The scratch directory has its
/// manifest and its share of the log. Its tables stay in the repository.
final class SavedShard {
  /// The tables that one shard downloads at once, so that it seldom waits for the store.
  private static final int TABLES_AT_ONCE = 3;

  private final Repository repository;
  private final ScratchEngine scratch;
  private final String backup;
  private final ShardCheckpoint checkpoint;
  private final ByteString digest;
  private final ChangeLogCoverage beforeDigest;
  private final ChangeLogCoverage coverage;
  private final Path manifest;
  private final Path changesBeforeDigest;
  private final Path changes;
  private final List<ShardCheckpoint.File> tables = new ArrayList<>();
  private long changedBytes;
  private boolean isDigestDue = true;

  /// @param index the shard's position among the checkpoints of the backup
  SavedShard(Repository repository, Manifest backup, int index, ScratchEngine scratch)
      throws IOException {
    this.repository = repository;
    this.scratch = scratch;
    this.backup = backup.getId();
    checkpoint = backup.getCheckpoints(index);
    digest = backup.getDigests(index);
    beforeDigest = new ChangeLogCoverage(arc(), checkpoint.getVersion());
    coverage = new ChangeLogCoverage(arc(), checkpoint.getDigestVersion());
    manifest = Files.createDirectory(local("manifest"));
    changesBeforeDigest = Files.createFile(local("changes-before-digest"));
    changes = Files.createFile(local("changes"));
    for (ShardCheckpoint.File file : checkpoint.getFilesList()) {
      if (file.getTable().isEmpty()) {
        var _ = download(file, manifest);
      } else {
        tables.add(file);
      }
    }
  }

  private int number() {
    return checkpoint.getArc().getShard();
  }

  private Path local(String what) {
    return scratch.directory.resolve(what + "-" + number());
  }

  Arc arc() {
    return ChangeLogCoverage.arc(checkpoint.getArc());
  }

  /// Returns the estimated scratch space that the shard takes when it is rebuilt.
  long bytes() {
    return changedBytes + tables.stream().mapToLong(ShardCheckpoint.File::getBytes).sum();
  }

  /// Returns the objects of the needed tables, each with its stored size.
  Map<String, Long> tables() {
    Map<String, Long> sizes = new HashMap<>();
    tables.forEach(table -> sizes.put(nameOf(table), table.getBytes() + Encryption.OVERHEAD));
    return sizes;
  }

  private String nameOf(ShardCheckpoint.File file) {
    return ObjectNames.of(backup, checkpoint, file);
  }

  long completeAtMs() {
    return coverage.completeAtMs();
  }

  boolean hasTaken(Segment segment) {
    return segment.getPagesList().stream().allMatch(coverage::hasTaken);
  }

  void takeBeforeDigest(Segment segment) throws IOException {
    take(
        segment,
        beforeDigest,
        change -> change.getVersion() <= checkpoint.getDigestVersion(),
        changesBeforeDigest);
  }

  void take(Segment segment, long untilMs) throws IOException {
    take(segment, coverage, change -> change.getWrittenAtMs() <= untilMs, changes);
  }

  private void take(Segment segment, ChangeLogCoverage lacking, Predicate<Change> wanted, Path file)
      throws IOException {
    var taken = new ByteArrayOutputStream();
    for (HistoryPage page : segment.getPagesList()) {
      for (Change change : lacking.take(page)) {
        if (wanted.test(change)) {
          change.writeDelimitedTo(taken);
        }
      }
    }
    Files.write(file, taken.toByteArray(), StandardOpenOption.APPEND);
    changedBytes += taken.size();
  }

  /// Skips the tables that overlap none of the ranges. If any is skipped, no digest is verified.
  void keepOnly(List<KeyRange> ranges) throws IOException {
    Set<String> kept = new CheckpointEdits(new DiskFileSystem(), manifest).keepOnly(ranges);
    if (tables.removeIf(table -> !kept.contains(table.getName()))) {
      isDigestDue = false;
    }
  }

  /// Downloads the tables and applies the changes. Only the first rebuild verifies the digest.
  ///
  /// @throws DamageException with all objects of the shard that cannot be used
  RebuiltShard rebuild(Consumer<String> progress) throws IOException {
    Path directory = Files.createDirectory(local("download"));
    try (Stream<Path> files = Files.list(manifest)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
    List<DamageException> damage = new ArrayList<>();
    try (var fetched =
        new OrderedPrefetcher<>(tables, TABLES_AT_ONCE, table -> download(table, directory))) {
      for (int table = 1; table <= tables.size(); table++) {
        progress.accept(
            "shard %d: fetching table %d of %d".formatted(number(), table, tables.size()));
        try {
          var _ = fetched.next();
        } catch (DamageException e) {
          damage.add(e);
        }
      }
    }
    DamageException.throwAll(damage);
    try {
      return open(directory, progress);
    } catch (StorageException.Corruption e) {
      throw mismatch(
          "has a table that was damaged before it was uploaded (%s)".formatted(e.getMessage()));
    }
  }

  private RebuiltShard open(Path directory, Consumer<String> progress) throws IOException {
    scratch.engine.replaceShard(storeName(), directory);
    var shard = new RebuiltShard(scratch.engine.openShard(storeName()), checkpoint);
    shard.apply(changesBeforeDigest);
    if (isDigestDue) {
      progress.accept("shard %d: comparing its digest".formatted(number()));
      if (!shard.digest().equals(digest)) {
        throw mismatch("differs from the replica that it was taken from");
      }
      isDigestDue = false;
    }
    progress.accept("shard %d: applying the log".formatted(number()));
    shard.apply(changes);
    return shard;
  }

  private DamageException mismatch(String problem) {
    Map<String, Findings.Kind> objects = new HashMap<>();
    checkpoint.getFilesList().forEach(file -> objects.put(nameOf(file), Findings.Kind.MISMATCHED));
    return new DamageException(
        "shard %d of backup %s %s, so it is not restored. Choose another backup with --backup. If the cluster still runs, make a new one: kv backup create"
            .formatted(number(), backup, problem),
        objects);
  }

  /// Frees the scratch space of the last rebuild, also of one that has failed.
  void dropRebuilt() throws IOException {
    scratch.engine.dropShard(storeName());
    if (Files.exists(local("download"))) {
      MoreFiles.deleteRecursively(local("download"), RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private String storeName() {
    return "shard-" + number();
  }

  private Path download(ShardCheckpoint.File file, Path directory) throws IOException {
    Path local = directory.resolve(Path.of(file.getName()).getFileName());
    repository.download(nameOf(file), local);
    return local;
  }
}
