package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Writes one table, front to back, from entries in order.
public final class TableWriter implements Closeable {
  private static final int WRITE_BYTES_MIN = 256 << 10;

  /// How long a tombstone or expired value may stay before its table is compacted for that alone.
  private static final long DEAD_MS_MAX = Duration.ofDays(7).toMillis();

  /// This many tombstones in a row slow down scans, and so make the table due for compaction.
  public static final int TOMBSTONE_RUN_MAX = 1_000;

  /// After this many blocks in a row did not compress, only one block in this many is tried.
  private static final int TRY_EVERY = 16;

  private final FileSystem files;
  private final Path path;
  private final AppendFile file;
  private final long number;
  private final TableId id;
  private final int blockBytesMin;
  private final boolean compress;
  private final Lz4 lz4 = new Lz4();
  private final BlockBuilder index = new BlockBuilder(false);
  private final BlockBuilder block = new BlockBuilder(true);

  private final ByteWriter pending = new ByteWriter();

  private final ByteWriter scratch = new ByteWriter();

  /// The size of the file so far: all finished blocks and metadata, including those still buffered.
  private long written;

  private int rawInARow;
  private long[] hashes = new long[1024];
  private int entries;
  private int tombstones;
  private int tombstoneRun;
  private boolean hasDeletedRange;
  private long[] expiries = new long[0];
  private int expiring;
  private long sequenceMin = Long.MAX_VALUE;
  private long sequenceMax;
  private byte @Nullable [] first;

  /// The index key of the current block: above all keys of earlier blocks, and at most its first.
  private byte[] blockFrom = new byte[0];

  private byte[] last = new byte[0];

  /// @param blockBytesMin a block ends with the entry that reaches this size
  /// @param compress whether blocks are compressed with LZ4
  public TableWriter(
      FileSystem files,
      Path directory,
      long number,
      TableId id,
      int blockBytesMin,
      boolean compress)
      throws IOException {
    this.compress = compress;
    this.files = files;
    path = directory.resolve(TableInfo.fileName(number));
    file = files.create(path);
    this.number = number;
    this.id = id;
    this.blockBytesMin = blockBytesMin;
  }

  /// Adds an entry, whose key must be greater than all keys added before.
  public void add(Entry entry) throws IOException {
    if (first == null) {
      first = entry.copyOfKey();
      blockFrom = first;
    } else if (block.isEmpty()) {
      blockFrom = shortestBetween(last, entry);
    }
    long hash = Keys.hash(entry.keyBytes(), entry.keyAt(), entry.keyLength());
    count(entry, hash);
    block.add(entry, hash);
    if (block.bytes() >= blockBytesMin || block.isFull()) {
      endBlock();
    }
  }

  /// Returns the shortest prefix of the entry's key that is greater than `before`.
  private static byte[] shortestBetween(byte[] before, Entry entry) {
    byte[] key = entry.copyOfKey();
    int differ = Arrays.mismatch(before, key);
    assert differ == before.length || Byte.compareUnsigned(before[differ], key[differ]) < 0
        : "entries out of order";
    return Arrays.copyOf(key, differ + 1);
  }

  /// Returns the estimated size of the file if it ended here. That includes the index, which can be
  /// larger than the compressed blocks, and is read as a whole when the table is opened.
  public long bytes() {
    return written + block.bytes() + index.bytes() + FuseFilter.bytes(entries);
  }

  /// Whether the index has its maximum number of blocks, so that no more entries can be added.
  public boolean isFull() {
    return index.isFull();
  }

  /// Completes and syncs the file, and checks that it opens, because its source is deleted soon.
  /// Its name is not durable before the directory is synced.
  ///
  /// @param nowMs the time from which the age of the tombstones is counted
  public TableInfo finish(long nowMs) throws IOException {
    if (first == null) {
      throw new IllegalStateException("a table without entries");
    }
    if (!block.isEmpty()) {
      endBlock();
    }
    long dataBytes = written;
    var filter = FuseFilter.of(hashes, entries);
    long filterBytes = filter == null ? 0 : append(filter.write());
    int indexBytes = append(index);
    var properties =
        new TableProperties(
            entries, tombstones, mergeAtMs(nowMs), sequenceMin, sequenceMax, first, last);
    var encoded = new ByteWriter();
    properties.writeTo(encoded);
    int propertiesBytes = append(encoded);
    pending.bytes(new Footer(id, dataBytes, filterBytes, indexBytes, propertiesBytes).write());
    writePending();
    file.sync();
    var info = new TableInfo(number, id, written + Footer.BYTES, properties);
    checkThatItOpens(info);
    return info;
  }

  private void checkThatItOpens(TableInfo info) throws IOException {
    try {
      OpenTable.open(files, path, info, new BlockCache(0)).close();
    } catch (CorruptFileException e) {
      // It is not yet a part of the shard, so the shard is not damaged.
      throw new IOException(
          "a table cannot be read after it was written, so it is not used, and what it was written"
              + " from stays: "
              + e.getMessage(),
          e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private void count(Entry entry, long hash) {
    if (entries == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * hashes.length);
    }
    hashes[entries++] = hash;
    tombstones += entry.tombstone() ? 1 : 0;
    tombstoneRun = entry.tombstone() ? tombstoneRun + 1 : 0;
    hasDeletedRange |= tombstoneRun >= TOMBSTONE_RUN_MAX;
    long expiresAtMs = entry.expiresAtMs();
    if (expiresAtMs != Entry.NEVER) {
      if (expiring == expiries.length) {
        expiries = Arrays.copyOf(expiries, Math.max(64, 2 * expiring));
      }
      expiries[expiring++] = expiresAtMs;
    }
    sequenceMin = Math.min(sequenceMin, entry.sequence());
    sequenceMax = Math.max(sequenceMax, entry.sequence());
  }

  /// Returns when the table is due for compaction: when half of its entries are dead (deleted or
  /// expired), or a week after its first expiry or, if it has tombstones, after `nowMs`, whichever
  /// comes first. Returns 0, for at once, if half are tombstones or 1,000 in a row are.
  private long mergeAtMs(long nowMs) {
    int expired = (entries + 1) / 2 - tombstones;
    if (expired <= 0 || hasDeletedRange) {
      return 0;
    }
    Arrays.sort(expiries, 0, expiring);
    long half = expired <= expiring ? expiries[expired - 1] : Entry.NEVER;
    long first = expiring > 0 ? expiries[0] : Entry.NEVER;
    long since = tombstones > 0 ? Math.min(nowMs, first) : first;
    return Math.min(half, since > Entry.NEVER - DEAD_MS_MAX ? Entry.NEVER : since + DEAD_MS_MAX);
  }

  private void endBlock() throws IOException {
    last = block.lastKey();
    long at = written;
    int length = isWorthATry() ? appendCompressed() : append(block);
    index.add(blockFrom, new ByteWriter().u64(at).u32(length).toArray());
  }

  /// Whether to try compressing the current block, which it counts. After 16 failures in a row only
  /// every 16th is tried, because a failed try costs as much as all other work on a block.
  private boolean isWorthATry() {
    return compress && (rawInARow++ < TRY_EVERY || rawInARow % TRY_EVERY == 0);
  }

  /// Appends the block and returns its length. It stays raw if LZ4 saves less than an eighth.
  private int appendCompressed() throws IOException {
    scratch.clear();
    block.finish(scratch);
    int raw = scratch.length();
    int compressed = lz4.compress(scratch.array(), raw, raw - raw / 8);
    int from = pending.length();
    if (compressed < 0) {
      pending.bytes(scratch.array(), 0, raw);
      return end(from, PartReader.RAW, raw);
    }
    rawInARow = 0;
    pending.bytes(lz4.array(), 0, compressed);
    return end(from, PartReader.LZ4, raw);
  }

  private int append(BlockBuilder entries) throws IOException {
    int from = pending.length();
    entries.finish(pending);
    return end(from, PartReader.RAW, pending.length() - from);
  }

  private int append(ByteWriter part) throws IOException {
    int from = pending.length();
    pending.bytes(part.array(), 0, part.length());
    return end(from, PartReader.RAW, part.length());
  }

  /// Appends codec, raw length and checksum to the block buffered at `from`. Returns its length.
  private int end(int from, int codec, int raw) throws IOException {
    pending.u8(codec).u32(raw).seal(id.high(), id.low(), written, from);
    int length = pending.length() - from;
    written += length;
    if (pending.length() >= WRITE_BYTES_MIN) {
      writePending();
    }
    return length;
  }

  private void writePending() throws IOException {
    file.write(pending.array(), pending.length());
    pending.clear();
  }
}
