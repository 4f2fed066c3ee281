package io.ringhold.bench.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Ringhold's storage engine in the storage benchmark, without a write-ahead log.
final class RingholdContender implements Contender {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final long PARTITION_BYTES = 256 << 20;

  private final Path directory;
  private final Engine engine;
  private final Shard shard;
  private final ThreadLocal<Entry> entries = ThreadLocal.withInitial(Entry::new);
  private final byte[] buffer = new byte[64 << 10];
  private long index;

  RingholdContender(Path directory, long cacheBytes, long memtableBytes) {
    this.directory = directory;
    engine =
        Engine.open(
            new DiskFileSystem(),
            directory,
            options(cacheBytes, memtableBytes),
            EngineListener.NONE);
    shard = engine.openShard("bench");
    index = shard.applied().index();
  }

  static EngineOptions options(long cacheBytes, long memtableBytes) {
    EngineOptions usual = EngineOptions.defaults();
    return new EngineOptions(
        memtableBytes,
        3 * memtableBytes,
        cacheBytes,
        usual.blockBytesMin(),
        64 << 20,
        usual.levelZeroTablesMax(),
        PARTITION_BYTES,
        usual.diskFullPause());
  }

  @Override
  public String name() {
    return "ringhold";
  }

  @Override
  public void apply(Data data, int from, int to) {
    for (int i = from; i < to; i++) {
      shard.write(new WriteBatch().put(Bytes.wrap(data.key(i)), Bytes.wrap(data.value(i))));
      shard.advance(new LogPosition(1, ++index, index));
      if (shard.wantsRotation()) {
        shard.rotate(Bytes.EMPTY);
      }
    }
  }

  @Override
  public void settle() {
    shard.flush(Bytes.EMPTY);
    awaitQuiet(POLL);
  }

  /// Waits until the engine does not throttle writes, and its number of compactions and total file
  /// size have not changed over an interval of `quiet`.
  void awaitQuiet(Duration quiet) {
    Progress before;
    do {
      before = progress();
      LockSupport.parkNanos(quiet.toNanos());
      // It throws if the shard has failed.
      shard.advance(shard.applied());
    } while (shard.pressure() > 0 || !progress().equals(before));
  }

  private record Progress(long compactions, long fileBytes) {}

  private Progress progress() {
    return new Progress(shard.stats().compactions(), bytesBelow(directory.toFile()));
  }

  /// Returns the size of a file or directory tree. A file that is deleted meanwhile counts as 0.
  private static long bytesBelow(File file) {
    return file.listFiles() instanceof File[] children
        ? Stream.of(children).mapToLong(RingholdContender::bytesBelow).sum()
        : file.length();
  }

  @Override
  public int get(byte[] key) {
    Entry found = entries.get();
    if (!shard.get(key, found)) {
      return -1;
    }
    System.arraycopy(found.valueBytes(), found.valueAt(), buffer, 0, found.valueLength());
    return found.valueLength();
  }

  @Override
  public long seek(byte[] from, int rows) {
    return walk(new KeyRange(Bytes.wrap(from), null), Direction.FORWARD, rows);
  }

  @Override
  public long scan(boolean reverse) {
    return walk(KeyRange.all(), reverse ? Direction.REVERSE : Direction.FORWARD, Integer.MAX_VALUE);
  }

  private long walk(KeyRange range, Direction direction, int rows) {
    long bytes = 0;
    try (var snapshot = shard.snapshot();
        Cursor cursor = snapshot.scan(range, direction)) {
      for (int i = 0; i < rows && cursor.next(); i++) {
        Entry entry = cursor.current();
        System.arraycopy(entry.keyBytes(), entry.keyAt(), buffer, 0, entry.keyLength());
        System.arraycopy(entry.valueBytes(), entry.valueAt(), buffer, 0, entry.valueLength());
        bytes += entry.keyLength() + entry.valueLength();
      }
    }
    return bytes;
  }

  @Override
  public long diskBytes() {
    return shard.stats().tableBytes();
  }

  @Override
  public long bytesWritten() {
    return shard.stats().bytesWritten();
  }

  @Override
  public void close() {
    engine.close();
  }
}
