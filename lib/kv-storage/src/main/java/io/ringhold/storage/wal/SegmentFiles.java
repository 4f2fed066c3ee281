package io.ringhold.storage.wal;

import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Creates, lists and recycles the segment files of a write-ahead log.
record SegmentFiles(FileSystem files, Path directory) {
  private static final Pattern NAME = Pattern.compile("([0-9]{12})\\.wal");
  private static final Pattern SPARE = Pattern.compile("[0-9]{12}\\.spare");

  /// The most obsolete log segments that are kept for reuse: a few more than one flush frees.
  private static final int SPARES_MAX = 4;

  private static final String UNFINISHED = "unfinished.wal";

  Path path(long number) {
    return directory.resolve(String.format(Locale.ROOT, "%012d.wal", number));
  }

  List<Long> numbers() throws IOException {
    return files.list(directory).stream()
        .map(NAME::matcher)
        .filter(matcher -> matcher.matches())
        .map(matcher -> Long.valueOf(matcher.group(1)))
        .toList();
  }

  /// Creates a segment file and makes its name durable. It recycles a spare segment, with its old
  /// contents, or else fills a new file with zeros.
  void create(long number, long bytes) throws IOException {
    var spare = spare(bytes);
    if (spare != null) {
      files.rename(spare, path(number));
    } else {
      // Under another name, so that a file that a full disk cut short is never taken for a segment.
      var unfinished = directory.resolve(UNFINISHED);
      files.delete(unfinished);
      // A failing attempt would take the last free blocks from all other files on the disk.
      if (files.usableBytes(directory) < bytes) {
        throw new NoSpaceException("no room for a log segment of %d bytes".formatted(bytes));
      }
      files.createZeros(unfinished, bytes);
      files.rename(unfinished, path(number));
    }
    files.syncDirectory(directory);
  }

  /// Releases an obsolete segment: keeps it as a spare if it has the usual size, else deletes it.
  void release(long number, long usualBytes) throws IOException {
    if (size(path(number)) == usualBytes) {
      files.rename(
          path(number), directory.resolve(String.format(Locale.ROOT, "%012d.spare", number)));
    } else {
      files.delete(path(number));
    }
    var spares = spares();
    if (spares.size() > SPARES_MAX) {
      files.delete(spares.getFirst());
    }
    // Without the sync, a crash could bring this segment back without those that followed it.
    files.syncDirectory(directory);
  }

  void deleteSpares() throws IOException {
    for (var spare : spares()) {
      files.delete(spare);
    }
  }

  private @Nullable Path spare(long bytes) throws IOException {
    for (var spare : spares()) {
      if (size(spare) == bytes) {
        return spare;
      }
    }
    return null;
  }

  private List<Path> spares() throws IOException {
    return files.list(directory).stream()
        .filter(name -> SPARE.matcher(name).matches())
        .map(directory::resolve)
        .toList();
  }

  private long size(Path file) throws IOException {
    try (var opened = files.open(file)) {
      return opened.size();
    }
  }
}
