package io.ringhold.storage;

import static java.util.Objects.requireNonNull;

import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.ReadFile;
import io.ringhold.storage.sstable.TableVerifier;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/// The directory of a checkpoint that is being sent. Its files are verified as they are read, so
/// that damage on this disk reaches no backup and no other replica.
public final class CheckpointDirectory {
  private static final int PIECE_BYTES = 1 << 18;

  private final FileSystem files;
  private final Path directory;
  private final Checkpoint contents;

  /// The CRC-32C of each file that is not a table, from when the checkpoint was found to be intact.
  private final Map<String, Integer> manifestChecksums = new HashMap<>();

  private final Set<ReadFile> openFiles = ConcurrentHashMap.newKeySet();

  /// @throws StorageException if the checkpoint is damaged or incomplete. It is deleted then
  public static CheckpointDirectory openOrDelete(FileSystem files, Path directory)
      throws IOException {
    try {
      return new CheckpointDirectory(files, directory);
    } catch (IOException | StorageException e) {
      ShardFiles.deleteTree(files, directory);
      throw e;
    }
  }

  private CheckpointDirectory(FileSystem files, Path directory) throws IOException {
    this.files = files;
    this.directory = directory;
    contents = Checkpoint.read(files, directory);
    for (Checkpoint.File file : contents.files()) {
      if (file.table() == null) {
        manifestChecksums.put(file.name(), checksum(directory.resolve(file.name())));
      }
    }
  }

  private int checksum(Path manifest) throws IOException {
    try (ReadFile file = files.open(manifest)) {
      var crc = new CRC32C();
      crc.update(file.read(0, Math.toIntExact(file.size())));
      return (int) crc.getValue();
    }
  }

  public Checkpoint contents() {
    return contents;
  }

  /// Opens one of the checkpoint's files.
  public Reader open(Checkpoint.File file) throws IOException {
    Path path = directory.resolve(file.name());
    ReadFile open = files.open(path);
    openFiles.add(open);
    try {
      if (open.size() != file.bytes()) {
        throw new CorruptFileException(
            path, open.size(), "it should have %d bytes".formatted(file.bytes()));
      }
      return new Reader(
          open,
          file.bytes(),
          file.table() instanceof UUID table
              ? TableVerifier.of(path, open, table)::update
              : new ManifestVerifier(
                  path, file.bytes(), requireNonNull(manifestChecksums.get(file.name()))));
    } catch (IOException e) {
      close(open);
      throw e;
    }
  }

  /// Deletes the files, and closes those that are open. A receiver that has stopped reading would
  /// otherwise keep the space of its table.
  public void delete() throws IOException {
    try {
      ShardFiles.deleteTree(files, directory);
    } finally {
      for (ReadFile file : List.copyOf(openFiles)) {
        close(file);
      }
    }
  }

  private void close(ReadFile file) throws IOException {
    openFiles.remove(file);
    file.close();
  }

  private interface Verifier {
    void update(byte[] piece) throws CorruptFileException;
  }

  private static final class ManifestVerifier implements Verifier {
    private final Path path;
    private final int expected;
    private final CRC32C checksum = new CRC32C();
    private long bytesLeft;

    ManifestVerifier(Path path, long bytes, int expected) {
      this.path = path;
      this.bytesLeft = bytes;
      this.expected = expected;
    }

    @Override
    public void update(byte[] piece) throws CorruptFileException {
      checksum.update(piece);
      bytesLeft -= piece.length;
      if (bytesLeft == 0 && (int) checksum.getValue() != expected) {
        throw new CorruptFileException(path, 0, "checksum");
      }
    }
  }

  /// Reads one file from front to back. It returns the last piece only if the whole file is intact.
  public final class Reader implements Closeable {
    private final ReadFile file;
    private final long bytes;
    private final Verifier verifier;
    private long at;

    private Reader(ReadFile file, long bytes, Verifier verifier) {
      this.file = file;
      this.bytes = bytes;
      this.verifier = verifier;
    }

    public boolean hasNext() {
      return at < bytes;
    }

    public byte[] next() throws IOException {
      byte[] piece = file.read(at, (int) Math.min(PIECE_BYTES, bytes - at));
      verifier.update(piece);
      at += piece.length;
      return piece;
    }

    @Override
    public void close() throws IOException {
      CheckpointDirectory.this.close(file);
    }
  }
}
