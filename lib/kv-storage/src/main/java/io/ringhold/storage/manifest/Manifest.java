package io.ringhold.storage.manifest;

import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.Checksum;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The append-only file that logs each change to a shard's set of tables. It is not thread-safe.
///
/// ```
/// header: magic u64 | number u64 | format version u32 | checksum u32
/// then, per edit:
///   frame: length u32 | checksum u32 | edit        fsynced
///   seal:  magic u64 | checksum u32                written after that, and fsynced again
/// ```
public final class Manifest implements Closeable {
  static final int FORMAT_VERSION = 2;
  static final int HEADER_BYTES = 24;
  static final int FRAME_HEADER_BYTES = 8;
  static final int SEAL_BYTES = 12;

  /// The magic number of the file header, "RHMANIF" read as a little-endian number. The next
  /// constant, "RHSEALED", marks the end of each synced edit.
  static final long MAGIC = 0x0046494e414d4852L;

  static final long SEAL = 0x44454c4145534852L;

  private static final String PREFIX = "MANIFEST-";
  private static final int ROLL_BYTES_MIN = 1 << 20;

  /// The size at which a new manifest file is begun at the latest, since it is read into one array.
  private static final int ROLL_BYTES_MAX = 1 << 30;

  private final FileSystem files;
  private final Path directory;
  private LiveTables live;
  private long number;
  private @Nullable AppendFile file;
  private long written;
  private long firstBytes;
  private boolean failed;
  private final List<Long> stale = new ArrayList<>();

  private Manifest(FileSystem files, Path directory, LiveTables live, long number) {
    this.files = files;
    this.directory = directory;
    this.live = live;
    this.number = number;
  }

  public static Manifest create(FileSystem files, Path directory, LiveTables live)
      throws IOException {
    var manifest = new Manifest(files, directory, live, 0);
    manifest.roll(manifest.live);
    return manifest;
  }

  /// Opens the manifest that CURRENT names, and makes all of it durable, even what a killed process
  /// had not synced. The next edit starts a new file, so a torn tail is never appended to.
  public static Manifest open(FileSystem files, Path directory) throws IOException {
    long number = CurrentFile.read(files, directory);
    var replay = ManifestReader.read(files, directory, number);
    var manifest = new Manifest(files, directory, replay.live(), number);
    if (replay.sealed()) {
      files.syncDirectory(directory);
    } else {
      manifest.roll(manifest.live);
    }
    return manifest;
  }

  /// Reads the live tables from a directory's manifest, without changing anything on disk.
  public static LiveTables read(FileSystem files, Path directory) throws IOException {
    return ManifestReader.read(files, directory, CurrentFile.read(files, directory)).live();
  }

  public static boolean isIn(FileSystem files, Path directory) {
    return files.exists(directory.resolve(CurrentFile.NAME));
  }

  /// Whether this is the name of a manifest, current or stale, or of an unfinished CURRENT file.
  public static boolean owns(String fileName) {
    return fileName.startsWith(PREFIX) || fileName.equals(CurrentFile.NEXT_NAME);
  }

  public static String fileName(long number) {
    return PREFIX + String.format(Locale.ROOT, "%06d", number);
  }

  public String fileName() {
    return fileName(number);
  }

  /// Returns the names of the current manifest file and of the CURRENT file.
  public List<String> fileNames() {
    return List.of(fileName(), CurrentFile.NAME);
  }

  public LiveTables live() {
    return live;
  }

  /// Makes an edit durable. After any failure but a full disk, all later commits fail too, because
  /// recovery would not find an edit that follows a broken record.
  ///
  /// @throws NoSpaceException the edit is not acknowledged but may turn up after a crash, so its
  ///   tables must stay; the call may be repeated
  public void commit(VersionEdit edit) throws IOException {
    if (failed) {
      throw new IOException(fileName() + " has failed before");
    }
    var next = live.with(edit);
    try {
      write(edit, next);
      live = next;
    } catch (NoSpaceException e) {
      close(); // what is in the file now is unknown: the next edit starts a new one
      throw e;
    } catch (IOException e) {
      failed = true;
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    var open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }

  private void write(VersionEdit edit, LiveTables next) throws IOException {
    var frame = frame(edit, written);
    if (file == null
        || written + frame.length > Math.clamp(2 * firstBytes, ROLL_BYTES_MIN, ROLL_BYTES_MAX)) {
      roll(next);
    } else {
      append(file, frame);
    }
  }

  private void append(AppendFile open, byte[] frame) throws IOException {
    open.write(frame);
    open.sync();
    var seal = seal(written + frame.length);
    open.write(seal);
    open.sync();
    written += frame.length + seal.length;
  }

  /// Starts a new manifest file whose first edit is the whole state, and points CURRENT to it.
  private void roll(LiveTables next) throws IOException {
    close();
    stale.add(number);
    number = nextFreeNumber();
    var path = directory.resolve(fileName(number));
    var header = header(number);
    var frame = frame(next.asEdit(), header.length);
    var seal = seal(header.length + frame.length);
    var open = files.create(path);
    try {
      open.write(new ByteWriter().bytes(header).bytes(frame).bytes(seal).toArray());
      open.sync();
      files.syncDirectory(directory);
      CurrentFile.write(files, directory, number);
    } catch (IOException e) {
      open.close();
      throw e;
    }
    file = open;
    firstBytes = frame.length;
    written = (long) header.length + frame.length + seal.length;
    deleteStale();
  }

  private void deleteStale() {
    for (long old : stale) {
      try {
        files.delete(directory.resolve(fileName(old)));
      } catch (IOException e) {
        // CURRENT does not name it any more; the next start deletes it.
      }
    }
    stale.clear();
  }

  /// Returns the next manifest number that has no file. A failed rollover may have left one.
  private long nextFreeNumber() {
    long next = number + 1;
    while (files.exists(directory.resolve(fileName(next)))) {
      next++;
    }
    return next;
  }

  private static byte[] header(long number) {
    return new ByteWriter().u64(MAGIC).u64(number).u32(FORMAT_VERSION).seal(0, number, 0).toArray();
  }

  private byte[] frame(VersionEdit edit, long at) {
    var payload = edit.write();
    int checksum = Checksum.of(0, number, at, payload, 0, payload.length);
    return new ByteWriter().u32(payload.length).u32(checksum).bytes(payload).toArray();
  }

  private byte[] seal(long at) {
    return new ByteWriter().u64(SEAL).seal(0, number, at).toArray();
  }
}
