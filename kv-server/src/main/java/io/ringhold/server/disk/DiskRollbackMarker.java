package io.ringhold.server.disk;

import static io.ringhold.server.disk.ChecksummedFile.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The marker file `set-back`, which records that this disk was rolled back to an older copy. While
/// it exists the node opens no replica, even after a restart with no peer in reach.
///
/// @param witness the node that remembers a mark which this disk lacks
/// @param lostRun the run of that mark
/// @param nextStoreId the identity under which the node asks to replace its own disk
public record DiskRollbackMarker(String witness, long lostRun, String nextStoreId) {
  static final String FILE = "set-back";

  private static final String HEADER = "ringhold set-back 1";

  /// The name of the file that an administrator creates to let the disk vote despite lost writes.
  private static final String ACCEPT = "accept-set-back";

  public static DiskRollbackMarker of(String witness, DiskHistory.Mark lost) {
    return new DiskRollbackMarker(witness, lost.run(), DataDirectory.newStoreId());
  }

  public static Optional<DiskRollbackMarker> read(Path root) throws IOException, StartRefused {
    if (!Files.exists(root.resolve(FILE))) {
      return Optional.empty();
    }
    List<String> lines = ChecksummedFile.read(root.resolve(FILE), HEADER, 4);
    return Optional.of(
        new DiskRollbackMarker(
            value(lines.get(1)), Long.parseLong(value(lines.get(2))), value(lines.get(3))));
  }

  public void write(Path root) throws IOException {
    // A consent that is older than this finding, and perhaps part of the copy, does not count.
    Files.deleteIfExists(root.resolve(ACCEPT));
    ChecksummedFile.write(
        root.resolve(FILE),
        List.of(HEADER, "witness=" + witness, "lost-run=" + lostRun, "next-store=" + nextStoreId));
  }

  public static boolean isAccepted(Path root) {
    return Files.exists(root.resolve(ACCEPT));
  }

  public static void delete(Path root) throws IOException {
    Files.delete(root.resolve(FILE));
    Files.deleteIfExists(root.resolve(ACCEPT));
    DirectoryTrees.force(root);
  }

  /// Returns the message that tells an administrator of the disk's rollback, and how to repair it.
  public String explain(String node) {
    return "the disk of node %s was set back to an older copy: node %s has seen a later state of it. It may lack writes that it confirmed, so it does not vote; its files are unchanged. To erase it and copy its replicas from the other nodes, run: kv node replace %s. If most volumes were restored, see docs/operate/failures.md#a-volume-was-set-back"
        .formatted(node, witness, node);
  }
}
