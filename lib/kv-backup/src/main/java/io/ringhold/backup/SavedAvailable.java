package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.client.Condition;
import io.ringhold.client.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The keys of the selected AVAILABLE keyspaces at a restore point, in the scratch directory.
final class SavedAvailable {
  private final Manifest backup;
  private final ScratchEngine scratch;

  /// Downloads the backup's copies of the selected keyspaces.
  ///
  /// @param untilMs the latest write time to restore
  SavedAvailable(
      Repository repository,
      Manifest backup,
      long untilMs,
      Restore.Selection selection,
      ScratchEngine scratch,
      Consumer<String> progress)
      throws IOException {
    this.backup = backup;
    this.scratch = scratch;
    for (Keyspace keyspace : backup.getKeyspacesList()) {
      if (selection.has(keyspace)) {
        for (String part : parts(keyspace)) {
          progress.accept("fetching " + part);
          Files.write(local(part), repository.read(part));
        }
      }
    }
  }

  private static Optional<AvailableScan> scanOf(Manifest backup, Keyspace keyspace) {
    return backup.getScansList().stream()
        .filter(scan -> scan.getKeyspaceId() == keyspace.getId())
        .findFirst();
  }

  /// Whether the keyspace is AVAILABLE and the backup has no copy of it. The log cannot supply it.
  static boolean lacks(Manifest backup, Keyspace keyspace) {
    return keyspace.hasAvailable() && scanOf(backup, keyspace).isEmpty();
  }

  /// Whether there is data of this AVAILABLE keyspace, so that it can be restored.
  boolean has(Keyspace keyspace) {
    return !lacks(backup, keyspace);
  }

  /// Gives `puts` a put for each saved value of each key with this prefix in an AVAILABLE keyspace.
  /// The log has no changes of such keys, so they are as they were at the backup.
  void forEach(Keyspace keyspace, String prefix, Replay.Puts puts)
      throws IOException, InterruptedException {
    ByteString start = ByteString.copyFromUtf8(prefix);
    for (String part : parts(keyspace)) {
      byte[] content = Files.readAllBytes(local(part));
      for (var entry : ScanPart.parseFrom(content).getEntriesList()) {
        if (entry.getKey().startsWith(start)) {
          for (ByteString value : entry.getValuesList()) {
            puts.add(
                new Operation.Put(
                    entry.getKey().toByteArray(),
                    value.toByteArray(),
                    Condition.NONE,
                    Duration.ZERO));
          }
        }
      }
    }
  }

  private List<String> parts(Keyspace keyspace) {
    return scanOf(backup, keyspace).orElse(AvailableScan.getDefaultInstance()).getPartsList();
  }

  private Path local(String part) {
    return scratch.directory.resolve(Path.of(part).getFileName());
  }
}
