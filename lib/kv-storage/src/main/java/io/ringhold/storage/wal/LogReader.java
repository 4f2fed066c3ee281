package io.ringhold.storage.wal;

import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replays all segments of a write-ahead log, in order, up to a torn tail.
///
/// In a power cut, an unsynced segment may lose its end while later segments keep theirs.
/// Everything after the first gap is dropped. If a later frame or header says that the missing part
/// had been durable, the log is corrupt.
public final class LogReader {
  public interface Replay {
    void frame(Path segment, Frame frame) throws IOException;
  }

  /// A segment that has been replayed. `end` is the offset at which its frames end.
  record Read(SegmentHeader header, Path path, long end, long lastSequence) {}

  /// @param durable how many of the first segments are known to be fully durable
  /// @param behind the files of segments that were never begun, or that follow a torn tail
  record Contents(List<Read> segments, int durable, List<Path> behind) {}

  private final SegmentFiles segments;
  private final Replay replay;
  private final List<Read> read = new ArrayList<>();
  private final List<Path> behind = new ArrayList<>();
  private int durable;
  private boolean torn;
  private long lastSequence;

  private LogReader(SegmentFiles segments, Replay replay) {
    this.segments = segments;
    this.replay = replay;
  }

  /// Replays a log without changing it. Throws [CorruptFileException] if durable data is lost.
  public static void read(FileSystem files, Path directory, Replay replay) throws IOException {
    var _ = contents(new SegmentFiles(files, directory), replay);
  }

  static Contents contents(SegmentFiles segments, Replay replay) throws IOException {
    var reader = new LogReader(segments, replay);
    reader.readAll();
    return new Contents(reader.read, reader.durable, reader.behind);
  }

  private void readAll() throws IOException {
    var numbers = segments.numbers();
    SegmentHeader before = null;
    var next = numbers.isEmpty() ? null : open(numbers.getFirst());
    for (int i = 0; next != null; i++) {
      var segment = next;
      boolean last = i == numbers.size() - 1;
      if (last && segment.hasNotBegun(numbers.get(i), before)) {
        behind.add(segment.path());
        return;
      }
      before = segment.begun(numbers.get(i), before);
      next = last ? null : open(numbers.get(i + 1));
      if (torn) {
        checkThatNoneBeforeWasDurable(segment, before);
        behind.add(segment.path());
      } else {
        replay(segment, before, next == null ? null : next.header());
      }
    }
  }

  private SegmentReader open(long number) throws IOException {
    return SegmentReader.open(segments.files(), segments.path(number));
  }

  /// Replays one log segment. `next` is the following segment's header, or null if there is none.
  private void replay(SegmentReader segment, SegmentHeader header, @Nullable SegmentHeader next)
      throws IOException {
    var begun = next != null && next.number() == header.number() + 1 ? next : null;
    var frames = segment.frames(begun == null ? Long.MAX_VALUE : begun.endOfBefore());
    long end = SegmentReader.endOf(frames);
    torn = begun != null && end < begun.endOfBefore();
    if (torn || begun == null) {
      segment.checkTail(end, begun == null ? 0 : begun.durableOfBefore());
    }
    for (var frame : frames) {
      if (!frame.isBehind(lastSequence)) {
        throw new CorruptFileException(segment.path(), frame.at(), "a frame that goes back");
      }
      replay.frame(segment.path(), frame);
      lastSequence = frame.lastSequence();
    }
    if (!frames.isEmpty() && frames.getLast().synced() > 0) {
      durable = read.size();
    }
    boolean closed = begun == null && SegmentReader.isClosed(frames);
    // The closing frame proves that the others are durable. It may not be so itself: leave it out.
    read.add(new Read(header, segment.path(), closed ? frames.getLast().at() : end, lastSequence));
    if (closed || (begun != null && begun.durableOfBefore() >= end)) {
      durable = read.size();
    }
  }

  private void checkThatNoneBeforeWasDurable(SegmentReader segment, SegmentHeader header)
      throws IOException {
    var incomplete = read.getLast();
    boolean followsIt = header.number() == incomplete.header().number() + 1;
    if (segment.hasFrameBehindSync() || (!followsIt && header.durableOfBefore() > 0)) {
      throw new CorruptFileException(
          incomplete.path(),
          incomplete.end(),
          "a frame that was durable when segment %d was written".formatted(header.number()));
    }
  }
}
