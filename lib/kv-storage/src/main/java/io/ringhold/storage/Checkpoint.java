package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Lists the files and log position of a hard-linked copy of a shard, made by [Shard#checkpoint].
///
/// @param position the last log entry whose writes are in the tables
/// @param files all files of the checkpoint, tables first
public record Checkpoint(
    LogPosition position, long lastSequence, Bytes attachment, List<File> files) {
  public Checkpoint {
    files = List.copyOf(files);
  }

  /// @param table the id of a table, the same on every node; null if the file is not a table
  /// @param bytes length of the file
  public record File(String name, @Nullable UUID table, long bytes) {}

  /// Reads a checkpoint's manifest, and checks that each table exists and has the listed length.
  ///
  /// @throws StorageException.Corruption if the manifest is damaged or a table fails that check
  public static Checkpoint read(FileSystem files, Path directory) {
    try (var manifest = Manifest.open(files, directory)) {
      var found = new ArrayList<File>();
      for (var added : manifest.live().tables()) {
        var table = added.table();
        var path = directory.resolve(table.fileName());
        if (!files.exists(path) || size(files, path) != table.bytes()) {
          throw new CorruptFileException(
              path, 0, "the manifest lists " + table.bytes() + " bytes of it");
        }
        found.add(new File(table.fileName(), table.id().uuid(), table.bytes()));
      }
      for (var name : manifest.fileNames()) {
        found.add(new File(name, null, size(files, directory.resolve(name))));
      }
      var state = manifest.live().state();
      return new Checkpoint(
          LogPosition.of(state), state.lastSequence(), Bytes.wrap(state.attachment()), found);
    } catch (IOException e) {
      throw StorageException.of(e, "reading the checkpoint " + directory);
    }
  }

  private static long size(FileSystem files, Path path) throws IOException {
    try (var file = files.open(path)) {
      return file.size();
    }
  }
}
