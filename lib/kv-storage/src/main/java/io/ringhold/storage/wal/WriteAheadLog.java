package io.ringhold.storage.wal;

import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends frames to segment files of a fixed size that were filled with zeros before, because a
/// file that does not grow syncs faster. It is not thread-safe.
///
/// After a failed write or sync the contents of the disk are unknown, so the log refuses everything
/// until it is reopened. A full disk is no such error, because it is met only between two segments.
public final class WriteAheadLog implements Closeable {
  /// Appends the entries of a frame to the buffer, which has room for the header already.
  public interface Entries {
    void writeTo(ByteWriter out);
  }

  /// A finished segment, to which nothing is written any more.
  private record Whole(long number, long lastSequence) {}

  private record Unsynced(long number, AppendFile file) {}

  /// The largest frame whose buffer is kept for the next frame.
  private static final int FRAME_BYTES_KEPT = 2 << 20;

  private final SegmentFiles segments;
  private final long segmentBytes;
  private final LogId log;
  private final Deque<Whole> whole = new ArrayDeque<>();

  /// The finished segments that are not fully synced yet, oldest first.
  private final Deque<Unsynced> unsynced = new ArrayDeque<>();

  private ByteWriter frame = new ByteWriter();
  private @Nullable AppendFile open;
  private long number;
  private long room;
  private long written;

  /// The offset up to which the open segment is durable; 0 while an earlier segment is unsynced.
  private long synced;

  private long lastSequence;
  private boolean failed;

  private WriteAheadLog(SegmentFiles segments, long segmentBytes, List<LogReader.Read> before) {
    this.segments = segments;
    this.segmentBytes = segmentBytes;
    for (var segment : before) {
      whole.addLast(new Whole(segment.header().number(), segment.lastSequence()));
    }
    if (before.isEmpty()) {
      log = LogId.random();
    } else {
      var last = before.getLast();
      log = last.header().log();
      number = last.header().number();
      written = last.end();
      synced = last.end();
      lastSequence = last.lastSequence();
    }
  }

  /// Opens or creates a log, and passes all its frames to `replay`. They are durable when this
  /// returns. Later frames go to a new segment, so that a torn tail is never overwritten.
  ///
  /// @throws CorruptFileException when something that was durable cannot be read
  public static WriteAheadLog open(
      FileSystem files, Path directory, long segmentBytes, LogReader.Replay replay)
      throws IOException {
    files.createDirectories(directory);
    var segments = new SegmentFiles(files, directory);
    var contents = LogReader.contents(segments, replay);
    var read = contents.segments();
    for (var segment : read.subList(contents.durable(), read.size())) {
      makeDurable(files, segment.path(), (int) segment.end());
    }
    for (var path : contents.behind().reversed()) {
      files.delete(path);
      files.syncDirectory(directory);
    }
    var opened = new WriteAheadLog(segments, segmentBytes, read);
    try {
      opened.begin(0);
      return opened;
    } catch (IOException e) {
      var begun = opened.open;
      if (begun != null) {
        begun.close();
      }
      throw e;
    }
  }

  /// Makes a segment durable that a killed process may have left in the page cache. It rewrites the
  /// bytes in place, because after an earlier failed sync the system may treat pages as clean that
  /// are not on the disk, and a new sync would skip them.
  private static void makeDurable(FileSystem files, Path segment, int end) throws IOException {
    byte[] bytes;
    try (var opened = files.open(segment)) {
      bytes = opened.read(0, end);
    }
    files.writeOver(segment, bytes).close();
  }

  /// Appends a frame, which is durable after the next [#sync].
  ///
  /// @param firstSequence one more than the last sequence of the previous frame
  /// @throws NoSpaceException when there is no room for another segment: then nothing was written,
  ///   and a later try may succeed
  public void append(long firstSequence, int count, Entries entries) throws IOException {
    Frame.begin(frame);
    entries.writeTo(frame);
    long bytes = Frame.bytes(frame.length() - Frame.HEADER_BYTES);
    if (written + bytes > room) {
      begin(bytes);
    }
    Frame.finish(frame, log, number, written, firstSequence, synced, count);
    doing(open, file -> file.write(frame.array(), frame.length()));
    written += bytes;
    lastSequence = firstSequence + count - 1;
    if (bytes > FRAME_BYTES_KEPT) {
      frame = new ByteWriter();
    }
  }

  /// Makes everything durable that was appended.
  public void sync() throws IOException {
    while (!unsynced.isEmpty()) {
      doing(unsynced.getFirst().file(), AppendFile::sync);
      unsynced.removeFirst().file().close();
    }
    if (synced < written) {
      doing(open, AppendFile::sync);
      synced = written;
    }
  }

  /// Recycles or deletes the finished segments whose writes all have a sequence up to this one.
  public void release(long sequence) throws IOException {
    while (!whole.isEmpty() && whole.getFirst().lastSequence() <= sequence) {
      long released = whole.getFirst().number();
      if (!unsynced.isEmpty() && unsynced.getFirst().number() == released) {
        unsynced.removeFirst().file().close();
      }
      segments.release(released, segmentBytes);
      whole.removeFirst();
    }
  }

  /// Deletes the obsolete segment files that were kept for reuse, to free disk space.
  public void deleteSpares() throws IOException {
    segments.deleteSpares();
  }

  private void begin(long frameBytes) throws IOException {
    if (failed) {
      throw failedBefore();
    }
    long bytes = Math.max(segmentBytes, SegmentHeader.BYTES + frameBytes);
    segments.create(number + 1, bytes);
    var header = new SegmentHeader(log, number + 1, written, synced);
    // Stays set until the switch is complete, so that a log between two segments gets no end mark.
    failed = true;
    var before = open;
    open = begun(segments.path(number + 1), header);
    if (before != null) {
      whole.addLast(new Whole(number, lastSequence));
      if (synced == written) {
        before.close();
      } else {
        unsynced.addLast(new Unsynced(number, before));
      }
    }
    number++;
    room = bytes;
    written = SegmentHeader.BYTES;
    synced = unsynced.isEmpty() ? written : 0;
    failed = false;
  }

  private AppendFile begun(Path segment, SegmentHeader header) throws IOException {
    try {
      return segments.files().writeOver(segment, header.write());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private interface Step {
    void on(AppendFile file) throws IOException;
  }

  private void doing(@Nullable AppendFile file, Step step) throws IOException {
    if (failed || file == null) {
      throw failedBefore();
    }
    try {
      step.on(file);
    } catch (IOException | Error e) {
      throw failed(e);
    }
  }

  private static IOException failedBefore() {
    return new IOException("the write-ahead log has failed before");
  }

  /// Marks the log as failed, and returns the exception to throw. It is never a [NoSpaceException],
  /// which would invite a retry: segments are preallocated, so writes to them need no space.
  private IOException failed(Throwable e) {
    failed = true;
    return new IOException("the write-ahead log has failed: " + e.getMessage(), e);
  }

  /// Unless the log has failed, syncs it and appends an end mark if the segment has room for one.
  /// The mark keeps recovery from mistaking later damage for a torn tail. Then closes the files.
  @Override
  public void close() throws IOException {
    try (var _ = open) {
      if (!failed) {
        sync();
        if (written + Frame.bytes(0) <= room) {
          append(lastSequence + 1, 0, _ -> {});
          sync();
        }
      }
    } finally {
      for (var segment : unsynced) {
        segment.file().close();
      }
    }
  }
}
