package io.ringhold.storage;

import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.manifest.LiveTables;
import io.ringhold.storage.manifest.Manifest;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.sstable.BlockCache;
import io.ringhold.storage.sstable.CacheWarmer;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableCache;
import io.ringhold.storage.sstable.TableDirectory;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Manages the manifest and table files of one shard. Only one thread at a time may call [#commit]
/// and [#close].
final class ShardFiles {
  private static final String UNFINISHED_PREFIX = ".unfinished-";
  private static final Pattern TABLE_NAME = Pattern.compile("(\\d{6,18})\\.sst");

  private final FileSystem files;
  private final Path directory;
  private final TableDirectory tableDirectory;
  private final BlockCache cache;
  private final Manifest manifest;
  private final AtomicLong nextNumber;
  private final Map<Long, Table> tables = new HashMap<>();

  /// The directories of the checkpoints made since opening. Some may be deleted or renamed by now.
  private final Set<Path> checkpoints = ConcurrentHashMap.newKeySet();

  private ShardFiles(
      FileSystem files,
      Path directory,
      BlockCache cache,
      TableCache tableCache,
      Manifest manifest,
      long nextNumber) {
    this.files = files;
    this.directory = directory;
    tableDirectory = new TableDirectory(files, directory, tableCache);
    this.cache = cache;
    this.manifest = manifest;
    this.nextNumber = new AtomicLong(nextNumber);
  }

  /// Creates an empty shard. Its directory appears atomically, when it is complete.
  static void create(FileSystem files, Path directory) throws IOException {
    var unfinished = unfinished(directory);
    deleteTree(files, unfinished);
    files.createDirectories(unfinished);
    Manifest.create(files, unfinished, LiveTables.none()).close();
    finish(files, unfinished, directory);
  }

  /// Reads the manifest, checks that its tables exist without opening them, and deletes the table
  /// and manifest files that are not live.
  static ShardFiles open(FileSystem files, Path directory, BlockCache cache, TableCache tableCache)
      throws IOException {
    var manifest = Manifest.open(files, directory);
    try {
      var names = files.list(directory);
      var unlisted = new HashSet<>(names);
      for (var added : manifest.live().tables()) {
        if (!unlisted.remove(added.table().fileName())) {
          throw new CorruptFileException(
              directory.resolve(added.table().fileName()), 0, "the manifest lists it, it is gone");
        }
      }
      deleteUnknown(files, directory, names.stream().filter(unlisted::contains).toList(), manifest);
      return new ShardFiles(files, directory, cache, tableCache, manifest, 1 + lastNumber(names));
    } catch (IOException e) {
      manifest.close();
      throw e;
    }
  }

  Path directory() {
    return directory;
  }

  LiveTables live() {
    return manifest.live();
  }

  /// Returns a new table number, higher than that of any file found or made since the shard opened.
  long nextNumber() {
    return nextNumber.getAndIncrement();
  }

  /// Returns a loader that fills the block cache from a new table before a compaction commits it.
  CacheWarmer warmer(TableInfo info) {
    return new CacheWarmer(table(info), cache);
  }

  private Table table(TableInfo info) {
    return new Table(tableDirectory, info, cache);
  }

  /// Commits a manifest edit. The tables that it removes are deleted once no reader retains them.
  ///
  /// @param warmers the cache warmers of the added tables, if any were prepared
  /// @return the version after the edit, which the caller must release
  Version commit(VersionEdit edit, List<CacheWarmer> warmers) throws IOException {
    manifest.commit(edit);
    var removed = new HashSet<>(edit.removed());
    // A table that only moves to another level is removed and added by the same edit.
    edit.added().forEach(added -> removed.remove(added.table().number()));
    for (long number : removed) {
      if (tables.remove(number) instanceof Table table) {
        table.becomeObsolete();
      }
    }
    for (var warmer : warmers) {
      tables.put(warmer.table().info().number(), warmer.table());
    }
    return version();
  }

  /// Returns the set of tables that the manifest lists. The caller must release it.
  Version version() {
    return Version.of(IntStream.range(0, Version.LEVELS).mapToObj(this::level).toList());
  }

  private List<Table> level(int level) {
    return manifest.live().level(level).stream()
        .map(info -> tables.computeIfAbsent(info.number(), _ -> table(info)))
        .toList();
  }

  /// Hard-links tables into a new directory and writes a manifest for them there. The directory
  /// appears when it is complete and durable.
  void checkpoint(LiveTables live, Path target) throws IOException {
    if (files.exists(target)) {
      throw new IOException(target + " exists already");
    }
    var unfinished = unfinished(target);
    deleteTree(files, unfinished);
    files.createDirectories(unfinished);
    try {
      for (var added : live.tables()) {
        var name = added.table().fileName();
        link(directory.resolve(name), unfinished.resolve(name));
      }
      Manifest.create(files, unfinished, live).close();
      finish(files, unfinished, target);
    } catch (IOException e) {
      // The disk may be full, and these links would keep compacted tables from being freed.
      deleteTree(files, unfinished);
      deleteTree(files, target);
      throw e;
    }
    checkpoints.removeIf(earlier -> !files.exists(earlier));
    checkpoints.add(target);
  }

  private void link(Path table, Path link) throws IOException {
    try {
      files.link(table, link);
    } catch (NoSuchFileException e) {
      throw files.exists(table)
          ? e
          : new CorruptFileException(table, 0, "the manifest lists it, it is gone");
    }
  }

  /// Whether a checkpoint would keep this table on the disk after the shard has deleted it.
  boolean isInCheckpoint(Table table) {
    var name = table.info().fileName();
    return checkpoints.stream().anyMatch(checkpoint -> files.exists(checkpoint.resolve(name)));
  }

  void close() throws IOException {
    tableDirectory.leave();
    manifest.close();
  }

  static void deleteTree(FileSystem files, Path directory) throws IOException {
    if (files.exists(directory)) {
      for (var name : files.list(directory)) {
        files.delete(directory.resolve(name));
      }
      files.delete(directory);
    }
  }

  static boolean isUnfinished(String name) {
    return name.startsWith(UNFINISHED_PREFIX);
  }

  static Path unfinished(Path directory) {
    return directory.resolveSibling(UNFINISHED_PREFIX + directory.getFileName());
  }

  private static void finish(FileSystem files, Path unfinished, Path target) throws IOException {
    files.rename(unfinished, target);
    var parent = target.toAbsolutePath().getParent();
    if (parent != null) {
      files.syncDirectory(parent);
    }
  }

  private static void deleteUnknown(
      FileSystem files, Path directory, List<String> unlisted, Manifest manifest)
      throws IOException {
    for (var name : unlisted) {
      boolean orphan = TABLE_NAME.matcher(name).matches();
      boolean stale = Manifest.owns(name) && !name.equals(manifest.fileName());
      if (orphan || stale) {
        files.delete(directory.resolve(name));
      }
    }
  }

  private static long lastNumber(List<String> names) {
    return names.stream()
        .map(TABLE_NAME::matcher)
        .filter(name -> name.matches())
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }
}
