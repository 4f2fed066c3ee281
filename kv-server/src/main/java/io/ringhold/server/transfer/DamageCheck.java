package io.ringhold.server.transfer;

import io.ringhold.server.failure.Causes;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Decides whether an error in a checkpoint or a snapshot fails the replica that it was taken of.
///
/// The store verifies its own table of that name, and fails if that is damaged too. It stays in
/// service if a compaction has replaced the table, or if the file is the checkpoint's manifest.
final class DamageCheck {
  private DamageCheck() {}

  /// Checks the damaged file's store, and returns a message that says what follows for the replica.
  static String run(Shard store, StorageException.Corruption damage) {
    return run(store, String.valueOf(Path.of(damage.file()).getFileName()), damage);
  }

  /// @param store null if it is unknown. The next checkpoint of it then meets the same damage
  static String run(@Nullable Shard store, String fileName, Exception error) {
    return Causes.message(error)
        + (store == null || store.scrub(fileName)
            ? ". The replica stays in service; try again"
            : ". The replica is closed, and is rebuilt if the shard has others. See: kv health");
  }
}
