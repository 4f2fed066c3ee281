package io.ringhold.storage.sstable;

import io.ringhold.storage.io.ByteReader;
import io.ringhold.storage.io.ByteWriter;
import java.util.Arrays;

/// The entry counts, sequence range and key range of an SSTable.
///
/// @param mergeAtMs when the table becomes worth a compaction, in ms since 1970: half of its
///   entries are dead by then, or one has been dead for a week. It is 0 if half are deletes or the
///   table deletes a range, and [Long#MAX_VALUE] for never
@SuppressWarnings("ArrayRecordComponent") // compared by content below
public record TableProperties(
    long entries,
    long tombstones,
    long mergeAtMs,
    long sequenceMin,
    long sequenceMax,
    byte[] firstKey,
    byte[] lastKey) {
  public TableProperties {
    if (Arrays.compareUnsigned(firstKey, lastKey) > 0) {
      throw new IllegalArgumentException("the last key is before the first one");
    }
  }

  void writeTo(ByteWriter out) {
    out.u64(entries).u64(tombstones).u64(mergeAtMs).u64(sequenceMin).u64(sequenceMax);
    out.sized(firstKey).sized(lastKey);
  }

  static TableProperties read(ByteReader from) {
    return new TableProperties(
        from.u64(), from.u64(), from.u64(), from.u64(), from.u64(), from.sized(), from.sized());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableProperties that
        && entries == that.entries
        && tombstones == that.tombstones
        && mergeAtMs == that.mergeAtMs
        && sequenceMin == that.sequenceMin
        && sequenceMax == that.sequenceMax
        && Arrays.equals(firstKey, that.firstKey)
        && Arrays.equals(lastKey, that.lastKey);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(sequenceMax) * 31 + Arrays.hashCode(lastKey);
  }
}
