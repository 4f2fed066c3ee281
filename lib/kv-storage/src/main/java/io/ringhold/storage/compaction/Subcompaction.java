package io.ringhold.storage.compaction;

import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One key range of a parallel compaction. The first thread that claims the range writes it.
final class Subcompaction {
  interface Work {
    List<TableInfo> write() throws IOException;
  }

  private final AtomicReference<@Nullable Work> untaken;
  private final Semaphore ended = new Semaphore(0);
  private List<TableInfo> tables = List.of();
  private @Nullable Throwable failure;

  Subcompaction(Work work) {
    untaken = new AtomicReference<>(work);
  }

  /// Writes all key ranges of a compaction, and returns their tables once all have ended. The
  /// calling thread writes those that no other has begun, so it never waits for a busy pool.
  ///
  /// @throws NoSpaceException or [CancelledException] after the tables of all slices are deleted
  static List<TableInfo> writeAll(List<Subcompaction> slices, Executor others, TableOutput output)
      throws IOException {
    var failed = new AtomicBoolean();
    slices.stream().skip(1).forEach(slice -> others.execute(() -> slice.write(failed)));
    slices.forEach(slice -> slice.write(failed));
    slices.forEach(slice -> slice.ended.acquireUninterruptibly());
    var written = new ArrayList<TableInfo>();
    IOException givenUp = null;
    for (var slice : slices) {
      switch (slice.failure) {
        case null -> written.addAll(slice.tables);
        // These two are thrown last, so that they hide no error that fails the shard.
        case NoSpaceException e -> givenUp = e;
        case CancelledException e -> givenUp = e;
        case IOException e -> throw e;
        case RuntimeException e -> throw e;
        case Throwable e -> throw (Error) e;
      }
    }
    if (givenUp != null) {
      for (var table : written) {
        output.files().delete(output.directory().resolve(table.fileName()));
      }
      throw givenUp;
    }
    return written;
  }

  /// Writes the tables of this key range, unless another thread took it or another range failed.
  private void write(AtomicBoolean failed) {
    var work = untaken.getAndSet(null);
    if (work == null) {
      return;
    }
    try {
      tables = failed.get() ? List.of() : work.write();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      failed.set(true);
    } finally {
      ended.release();
    }
  }
}
