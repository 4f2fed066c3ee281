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
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Writes the output of a flush or compaction into as many tables as it takes. When it returns, the
/// tables and their names are durable.
///
/// @param currentBlockBytes returns the target size of a data block. Each [#write] asks it once
/// @param numbers gives each table its number
/// @param cancelled polled before each entry; true ends the work with [CancelledException]
/// @param wrote receives byte counts as they are written, and may block to limit the rate
public record TableOutput(
    FileSystem files,
    Path directory,
    IntSupplier currentBlockBytes,
    long tableBytesMax,
    LongSupplier numbers,
    BooleanSupplier cancelled,
    LongConsumer wrote) {
  private static final long TOLD_BYTES = 256 << 10;

  /// Writes all entries of a cursor to new tables, and returns those tables.
  ///
  /// @param borders where new tables begin, in ascending order
  /// @param compress whether to compress blocks; not worth it for tables that are soon merged
  /// @param nowMs the time from which the age of the tombstones is counted
  /// @throws NoSpaceException after the tables written so far are deleted
  public List<TableInfo> write(
      EntryCursor newest, List<Border> borders, boolean compress, long nowMs) throws IOException {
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
      List<Border> borders,
      boolean compress,
      long nowMs,
      List<TableInfo> finished,
      List<Path> begun)
      throws IOException {
    var ahead = new ArrayDeque<>(borders);
    int blockBytes = currentBlockBytes.getAsInt();
    for (boolean more = newest.next(); more; ) {
      var _ = passBorders(newest, ahead, 0);
      try (var writer = begin(blockBytes, compress, begun)) {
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
            && !passBorders(newest, ahead, writer.bytes()));
        finished.add(writer.finish(nowMs));
        wrote.accept(Math.max(0, finished.getLast().bytes() - told));
      }
    }
  }

  /// Removes the borders (keys at which output tables may end) up to the entry's key from `ahead`.
  /// Returns whether the current table, of `tableBytes`, must end at one of them.
  private static boolean passBorders(EntryCursor entry, Deque<Border> ahead, long tableBytes) {
    boolean endsTable = false;
    while (!ahead.isEmpty() && entry.compareKey(ahead.getFirst().key()) >= 0) {
      endsTable |= tableBytes >= ahead.removeFirst().tableBytesMin();
    }
    return endsTable;
  }

  private TableWriter begin(int blockBytes, boolean compress, List<Path> begun) throws IOException {
    long number = numbers.getAsLong();
    begun.add(directory.resolve(TableInfo.fileName(number)));
    return new TableWriter(files, directory, number, TableId.random(), blockBytes, compress);
  }
}
