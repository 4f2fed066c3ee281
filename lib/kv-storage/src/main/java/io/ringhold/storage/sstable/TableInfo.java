package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.ByteReader;
import io.ringhold.storage.io.ByteWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Predicate;

/// The metadata of an SSTable that the manifest holds, so it is known without opening the file.
///
/// @param number names the file within its shard
/// @param bytes size of the file
public record TableInfo(long number, TableId id, long bytes, TableProperties properties) {
  public static final Comparator<TableInfo> BY_FIRST_KEY =
      Comparator.comparing(TableInfo::firstKey, Arrays::compareUnsigned);

  public byte[] firstKey() {
    return properties.firstKey();
  }

  public byte[] lastKey() {
    return properties.lastKey();
  }

  /// Whether the key ranges of the two tables overlap.
  public boolean overlaps(TableInfo other) {
    return overlaps(other.firstKey(), other.lastKey());
  }

  /// Whether some key from `first` to `last`, both included, could lie in this table.
  public boolean overlaps(byte[] first, byte[] last) {
    return Arrays.compareUnsigned(firstKey(), last) <= 0
        && Arrays.compareUnsigned(first, lastKey()) <= 0;
  }

  public boolean covers(byte[] key) {
    return Arrays.compareUnsigned(firstKey(), key) <= 0
        && Arrays.compareUnsigned(key, lastKey()) <= 0;
  }

  /// Whether `keys` accepts the table's first and last key, which serve as samples of its contents.
  public boolean endsIn(Predicate<Entry> keys) {
    return keys.test(entry(firstKey())) && keys.test(entry(lastKey()));
  }

  private static Entry entry(byte[] key) {
    var entry = new Entry();
    entry.at(Entry.delete(0), key, 0, key.length, key, 0, 0);
    return entry;
  }

  public String fileName() {
    return fileName(number);
  }

  public static String fileName(long number) {
    return String.format(Locale.ROOT, "%06d.sst", number);
  }

  public void writeTo(ByteWriter out) {
    out.u64(number).u64(id.high()).u64(id.low()).u64(bytes);
    properties.writeTo(out);
  }

  public static TableInfo read(ByteReader from) {
    return new TableInfo(
        from.u64(), new TableId(from.u64(), from.u64()), from.u64(), TableProperties.read(from));
  }
}
