package io.ringhold.server.disk;

import static io.ringhold.server.disk.ChecksummedFile.value;

import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.LockedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The directory that holds everything a node keeps, opened by one process at a time.
///
/// Its `identity` file is written once, on an empty directory: cluster, node and a random *store
/// id*. A node on an empty disk is a new member; nothing is ever formatted over data. Only a disk
/// that was rolled back and then replaced gets another store id.
public final class DataDirectory implements AutoCloseable {
  private static final String HEADER = "ringhold identity 1";
  private static final String IDENTITY = "identity";
  private static final String LOCK = "lock";

  /// The files that a directory without an identity may contain and still count as empty.
  private static final Set<String> HARMLESS = Set.of(LOCK, "log", "lost+found", IDENTITY + ".new");

  private static final int STORE_ID_BYTES = 8;
  private static final FileSystem DISK = new DiskFileSystem();

  private final Path root;
  private String storeId;
  private final Closeable lockFile;

  private DataDirectory(Path root, String storeId, Closeable lockFile) {
    this.root = root;
    this.storeId = storeId;
    this.lockFile = lockFile;
  }

  public static DataDirectory open(Path root, String cluster, String node) throws StartRefused {
    Closeable lockFile = null;
    try {
      DISK.createDirectories(root);
      if (!Files.exists(root.resolve(IDENTITY))) {
        // Check before the lock file is made too, to leave nothing in a foreign directory.
        requireEmpty(root);
        closeToOthers(root);
      }
      lockFile = lock(root);
      var data = new DataDirectory(root, identify(root, cluster, node), lockFile);
      data.finishErasing();
      return data;
    } catch (IOException e) {
      close(lockFile);
      throw new StartRefused(
          "cannot use the data directory %s: %s. Give the node a directory that it may write to"
              .formatted(root, reason(e)));
    } catch (StartRefused e) {
      close(lockFile);
      throw e;
    }
  }

  /// Removes the permissions of other users. The group keeps its own: a pod's user id may change.
  private static void closeToOthers(Path root) throws IOException {
    var permissions = Files.getPosixFilePermissions(root);
    try {
      if (permissions.removeAll(PosixFilePermissions.fromString("------rwx"))) {
        Files.setPosixFilePermissions(root, permissions);
      }
    } catch (FileSystemException e) {
      System.getLogger(DataDirectory.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "all users of this machine may read the data in {0} ({1}); its owner can change that with chmod o-rwx",
              root,
              reason(e));
    }
  }

  private static Closeable lock(Path root) throws IOException, StartRefused {
    try {
      return DISK.lock(root.resolve(LOCK));
    } catch (LockedException _) {
      throw new StartRefused(
          "the data directory %s is in use by another running node. Stop that one, or give this one a directory of its own"
              .formatted(root));
    }
  }

  private static String identify(Path root, String cluster, String node)
      throws IOException, StartRefused {
    Path file = root.resolve(IDENTITY);
    if (!Files.exists(file)) {
      requireEmpty(root);
      LeftoverFiles.deleteIn(root);
      String storeId = newStoreId();
      ChecksummedFile.write(
          file, List.of(HEADER, "cluster=" + cluster, "node=" + node, "store=" + storeId));
      return storeId;
    }
    List<String> lines = ChecksummedFile.read(file);
    if (lines.size() != 4 || !lines.getFirst().equals(HEADER)) {
      throw new StartRefused(
          "%s was written by another version of Ringhold (%s); start that version"
              .formatted(file, lines.isEmpty() ? "empty" : lines.getFirst()));
    }
    requireSame(root, "cluster", cluster, lines.get(1));
    requireSame(root, "node", node, lines.get(2));
    return value(lines.get(3));
  }

  private static void requireEmpty(Path root) throws IOException, StartRefused {
    List<String> names = new ArrayList<>();
    for (Path child : DirectoryTrees.children(root)) {
      String name = child.getFileName().toString();
      if (!HARMLESS.contains(name) && !InitFile.is(child) && !LeftoverFiles.includes(child)) {
        names.add(name);
      }
    }
    String foreign = names.stream().sorted().limit(3).collect(Collectors.joining(", "));
    if (!foreign.isEmpty()) {
      throw new StartRefused(
          "the data directory %s has no identity file but is not empty (%s ...). Nothing was touched: give the node an empty directory, or put the identity file back"
              .formatted(root, foreign));
    }
  }

  private static void requireSame(Path root, String what, String wanted, String line)
      throws StartRefused {
    if (!line.equals(what + "=" + wanted)) {
      throw new StartRefused(
          "the data directory %s belongs to %s %s, and this node is configured for %s %s. Use the directory that belongs to it"
              .formatted(root, what, value(line), what, wanted));
    }
  }

  static String newStoreId() {
    byte[] id = new byte[STORE_ID_BYTES];
    new SecureRandom().nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  private static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException _ -> "permission denied";
      case FileAlreadyExistsException _ -> "it is a file, not a directory";
      case FileSystemException f when f.getReason() != null -> f.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }

  /// Gives a rolled-back disk the new store id that `marker` names, and deletes all its old data.
  public synchronized void eraseAs(DiskRollbackMarker marker) throws IOException, StartRefused {
    List<String> identity = new ArrayList<>(ChecksummedFile.read(root.resolve(IDENTITY)));
    identity.set(identity.size() - 1, "store=" + marker.nextStoreId());
    ChecksummedFile.write(root.resolve(IDENTITY), identity);
    storeId = marker.nextStoreId();
    finishErasing();
  }

  /// Erases the old data if the disk has taken a new store id after a rollback. The rollback's
  /// marker file is deleted last, so that the next start continues after a crash.
  private void finishErasing() throws IOException, StartRefused {
    var marker = DiskRollbackMarker.read(root);
    if (marker.isEmpty() || !marker.get().nextStoreId().equals(storeId)) {
      return;
    }
    DirectoryTrees.force(root);
    for (Path child : DirectoryTrees.children(root)) {
      String name = child.getFileName().toString();
      if (!HARMLESS.contains(name)
          && !name.equals(IDENTITY)
          && !name.equals(DiskRollbackMarker.FILE)) {
        DirectoryTrees.delete(child);
      }
    }
    DirectoryTrees.force(root);
    DiskRollbackMarker.delete(root);
  }

  /// Returns why the node must exit if its identity file is gone or names another store id. Open
  /// files can still be written and synced after they were deleted, so no I/O error would show it.
  public synchronized Optional<String> loss() {
    try {
      if (ChecksummedFile.read(root.resolve(IDENTITY)).contains("store=" + storeId)) {
        return Optional.empty();
      }
    } catch (NoSuchFileException _) {
      // The directory was emptied, moved or unmounted.
    } catch (IOException | StartRefused _) {
      // The file is still there, and the replicas deal with a failing disk themselves.
      return Optional.empty();
    }
    return Optional.of(
        "the data directory %s has lost its identity file while the node ran, so the node exits. If its files were only moved, put them back and start the node. If they were deleted, only the other replicas have the data: start the node on an empty directory, and run kv node replace"
            .formatted(root));
  }

  public Path root() {
    return root;
  }

  public String storeId() {
    return storeId;
  }

  private static void close(@Nullable Closeable lock) {
    if (lock != null) {
      try {
        lock.close();
      } catch (IOException _) {
        // The process is about to end and takes the lock with it.
      }
    }
  }

  @Override
  public void close() {
    close(lockFile);
  }
}
