package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.sstable.TableId;
import io.ringhold.storage.sstable.TableInfo;
import io.ringhold.storage.sstable.TableWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the output of a flush or compaction into as many tables as it takes. When it returns, the
/// tables and their names are durable.
///
/// @param numbers gives each table its number
/// @param cancelled polled before each entry; true ends the work with [CancelledException]
/// @param wrote receives byte counts as they are written, and may block to limit the rate
public record TableOutput(
    FileSystem files,
    Path directory,
    int blockBytesMin,
    long tableBytesMax,
    LongSupplier numbers,
    BooleanSupplier cancelled,
    LongConsumer wrote) {
  private static final long TOLD_BYTES = 256 << 10;

  /// Writes all entries of a cursor to new tables, and returns those tables.
  ///
  /// @param borders ascending keys that no table may span
  /// @param compress whether to compress blocks; not worth it for tables that are soon merged
  /// @param nowMs the time from which the age of the tombstones is counted
  /// @throws NoSpaceException after the tables written so far are deleted
  public List<TableInfo> write(
      EntryCursor newest, List<byte[]> borders, boolean compress, long nowMs) throws IOException {
    var finished = new ArrayList<TableInfo>();
    var begun = new ArrayList<Path>();
    try {
      writeAll(newest, borders, compress, nowMs, finished, begun);
      if (!finished.isEmpty()) {
        files.syncDirectory(directory);
      }
      return finished;
    } catch (NoSpaceException | CancelledException e) {
      for (var path : begun) {
        files.delete(path);
      }
      throw e;
    }
  }

  private void writeAll(
      EntryCursor newest,
      List<byte[]> borders,
      boolean compress,
      long nowMs,
      List<TableInfo> finished,
      List<Path> begun)
      throws IOException {
    var ahead = new ArrayDeque<>(borders);
    for (boolean more = newest.next(); more; ) {
      while (isPast(newest, ahead.peek())) {
        ahead.remove();
      }
      try (var writer = begin(compress, begun)) {
        long told = 0;
        do {
          if (cancelled.getAsBoolean()) {
            throw new CancelledException();
          }
          writer.add(newest);
          if (writer.bytes() - told >= TOLD_BYTES) {
            wrote.accept(writer.bytes() - told);
            told = writer.bytes();
          }
          more = newest.next();
        } while (more
            && writer.bytes() < tableBytesMax
            && !writer.isFull()
            && !isPast(newest, ahead.peek()));
        finished.add(writer.finish(nowMs));
        wrote.accept(Math.max(0, finished.getLast().bytes() - told));
      }
    }
  }

  private static boolean isPast(EntryCursor entry, byte @Nullable [] border) {
    return border != null && entry.compareKey(border) > 0;
  }

  private TableWriter begin(boolean compress, List<Path> begun) throws IOException {
    long number = numbers.getAsLong();
    begun.add(directory.resolve(TableInfo.fileName(number)));
    return new TableWriter(files, directory, number, TableId.random(), blockBytesMin, compress);
  }
}
