package io.ringhold.server.transfer;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.CheckpointEdits;
import io.ringhold.storage.Engine;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stages the SSTables that a restore uploads for one shard, on the stores' file system (ADR 32).
///
/// ```
/// <shard>/<version>.part/          the upload of a reservation, on its way
/// <shard>/<version>.part/*.part    a file that lacks its last piece
/// <shard>/<version>/               the upload, complete and durable
/// <shard>/commit/                  the same, once the log has said that it counts
/// ```
///
/// [#finish] must run before the shard is opened; it can be repeated.
///
/// @param root the directory for this shard's uploads
public record RestoreUploads(Path root) {
  private static final String PART = ".part";
  private static final Pattern UPLOAD = Pattern.compile("(\\d{1,18})(\\.part)?");

  /// @throws IllegalArgumentException for a name that could lead out of the directory
  public void write(long version, String name, UploadChunk chunk) throws IOException {
    var file = new CheckpointFile(name, null, chunk.offset(), 0);
    Path part = arriving(version).resolve(file.name() + PART);
    if (chunk.offset() == 0) {
      new DiskFileSystem().createDirectories(arriving(version));
    }
    try {
      chunk.addTo(part);
    } catch (IOException e) {
      Files.deleteIfExists(part); // a second fsync would hide the failure of the first
      throw e;
    }
    if (chunk.isLast()) {
      Files.move(part, part.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /// Marks the upload for the reserved `version` as complete. It fails unless the upload is a whole
  /// checkpoint whose last sequence number is above `version`.
  public void seal(long version) throws IOException {
    if (Checkpoint.read(new DiskFileSystem(), arriving(version)).lastSequence() <= version) {
      throw new IOException("the upload has no version above " + version);
    }
    DirectoryTrees.force(arriving(version));
    rename(arriving(version), sealed(version));
  }

  /// Deletes an unfinished upload, which will never be completed.
  public void giveUp(long version) throws IOException {
    if (Files.exists(arriving(version))) {
      // It is renamed to the unused version 0 first, or a half-deleted upload could be sealed.
      DirectoryTrees.delete(arriving(0));
      rename(arriving(version), arriving(0));
      DirectoryTrees.delete(arriving(0));
    }
  }

  public boolean has(long version) {
    return Files.exists(sealed(version));
  }

  /// Marks a complete upload as the shard's state at this log position. The shard must be closed.
  public void commit(long version, LogPosition position, Bytes attachment) throws IOException {
    new CheckpointEdits(new DiskFileSystem(), sealed(version)).placeAt(position, attachment);
    rename(sealed(version), committed());
  }

  public boolean isCommitted() {
    return Files.exists(committed());
  }

  /// Replaces the shard's store with the upload that [#commit] marked, if there is one. Also
  /// deletes the files that lack their last piece: a crash may have left holes in them.
  public void finish(Engine engine, String shard) throws IOException {
    if (Files.exists(root)) {
      for (Path upload : DirectoryTrees.children(root)) {
        try (var unfinished = Files.newDirectoryStream(upload, "*" + PART)) {
          for (Path file : unfinished) {
            Files.deleteIfExists(file);
          }
        } catch (NoSuchFileException | NotDirectoryException _) {
          // The upload has just been dropped, or this is not an upload's directory.
        }
      }
    }
    if (isCommitted()) {
      engine.replaceShard(shard, committed());
      DirectoryTrees.force(root);
    }
  }

  /// Deletes the uploads reserved below `version`, the shard's current one; none can be installed.
  public void dropBefore(long version) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    for (Path upload : DirectoryTrees.children(root)) {
      Matcher name = UPLOAD.matcher(upload.getFileName().toString());
      if (name.matches() && Long.parseLong(name.group(1)) < version) {
        DirectoryTrees.delete(upload);
      }
    }
  }

  /// Deletes all uploads. They are renamed first, so that half an upload never looks complete.
  public void drop() throws IOException {
    Path leaving = root.resolveSibling(root.getFileName() + ".leaving");
    DirectoryTrees.delete(leaving);
    if (Files.exists(root)) {
      rename(root, leaving);
      DirectoryTrees.delete(leaving);
    }
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryTrees.force(requireNonNull(to.getParent()));
  }

  private Path arriving(long version) {
    return root.resolve(version + PART);
  }

  private Path sealed(long version) {
    return root.resolve(Long.toString(version));
  }

  private Path committed() {
    return root.resolve("commit");
  }
}
