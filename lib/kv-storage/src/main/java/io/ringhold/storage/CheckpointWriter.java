package io.ringhold.storage;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.manifest.DurableState;
import io.ringhold.storage.manifest.LiveTables;
import io.ringhold.storage.manifest.Manifest;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.sstable.TableId;
import io.ringhold.storage.sstable.TableInfo;
import io.ringhold.storage.sstable.TableWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a [Checkpoint] from entries in the order of their keys, without an engine. Its tables need
/// no compaction. It has no log position before [CheckpointEdits#placeAt].
public final class CheckpointWriter implements Closeable {
  /// Receives each file of the checkpoint as soon as the file is complete, and may delete it.
  public interface Output {
    void take(Path file) throws IOException;
  }

  private final FileSystem files;
  private final Path directory;
  private final EngineOptions options;
  private final Output output;
  private final List<TableInfo> tables = new ArrayList<>();
  private @Nullable TableWriter table;

  /// @param directory the empty directory in which the checkpoint's files are written
  public CheckpointWriter(FileSystem files, Path directory, EngineOptions options, Output output) {
    this.files = files;
    this.directory = directory;
    this.options = options;
    this.output = output;
  }

  /// Adds a put, whose key must be greater than all keys added before.
  public void add(Entry put) throws IOException {
    var open = table;
    if (open == null) {
      open =
          new TableWriter(
              files,
              directory,
              tables.size() + 1L,
              TableId.random(),
              options.blockBytesMin(),
              true);
      table = open;
    }
    open.add(put);
    if (open.bytes() >= options.tableBytesMax() || open.isFull()) {
      endTable();
    }
  }

  private void endTable() throws IOException {
    if (table != null) {
      tables.add(table.finish(0)); // the time matters only to deletes
      close();
      output.take(directory.resolve(tables.getLast().fileName()));
    }
  }

  /// Writes the last table and the manifest, whose last sequence is the highest of all entries.
  public void finish() throws IOException {
    endTable();
    long lastSequence =
        tables.stream().mapToLong(one -> one.properties().sequenceMax()).max().orElse(0);
    try (var manifest = Manifest.create(files, directory, LiveTables.none())) {
      manifest.commit(
          new VersionEdit(
              new DurableState(0, 0, 0, lastSequence, new byte[0]),
              List.of(),
              tables.stream().map(one -> new VersionEdit.Added(Version.LEVELS - 1, one)).toList()));
      for (String name : manifest.fileNames()) {
        output.take(directory.resolve(name));
      }
    }
  }

  @Override
  public void close() throws IOException {
    var open = table;
    table = null;
    if (open != null) {
      open.close();
    }
  }
}
