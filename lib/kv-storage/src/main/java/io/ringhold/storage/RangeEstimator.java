package io.ringhold.storage;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.sstable.TableSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// Estimates what a key range of a [Snapshot] holds, at a cost that does not grow with its data. It
/// must not outlive the snapshot.
///
/// The manifest says how many entries the tables have. Random samples say which share of them is
/// live: neither deleted, nor expired, nor overwritten. The memtables are counted exactly.
public final class RangeEstimator {
  /// @param bytes the size of the keys and values, not compressed
  /// @param expiresAtMs the earliest expiry time among the values that were looked at
  public record Estimate(long keys, long bytes, long expiresAtMs) {}

  private static final class Sum {
    double keys;
    double bytes;
    long expiresAtMs = Entry.NEVER;

    void add(Entry entry, double weight) {
      keys += weight;
      bytes += weight * (entry.keyLength() + entry.valueLength());
      expiresAtMs = Math.min(expiresAtMs, entry.expiresAtMs());
    }
  }

  private final ReadView view;
  private final long sequence;
  private final Span span;
  private final List<TableSlice> slices = new ArrayList<>();

  RangeEstimator(ReadView view, long sequence, Span span) throws IOException {
    this.view = view;
    this.sequence = sequence;
    this.span = span;
    for (var table : view.version().tables(span)) {
      slices.add(TableSlice.of(table, span));
    }
  }

  /// Returns about how many entries a scan of the range would read from tables, dead ones included.
  public long tableEntries() {
    return Math.round(slices.stream().mapToDouble(TableSlice::entries).sum());
  }

  /// Returns about how many bytes a scan of the range would read from tables.
  public long tableBytes() {
    return Math.round(slices.stream().mapToDouble(TableSlice::bytes).sum());
  }

  /// Estimates the number and size of the keys in the range that have a value at `nowMs`.
  ///
  /// @param counted accepts the entries to include
  /// @param blocks how many blocks are sampled. Four times as many halve the error
  public Estimate estimate(Predicate<Entry> counted, long nowMs, int blocks) {
    Predicate<Entry> hasValue =
        entry -> !entry.tombstone() && !entry.isExpired(nowMs) && counted.test(entry);
    try {
      var sum = sampleTables(hasValue, blocks);
      var unflushed = view.memtableCursor(span, sequence);
      while (unflushed.next()) {
        if (hasValue.test(unflushed)) {
          sum.add(unflushed, 1);
        }
      }
      return new Estimate(Math.round(sum.keys), Math.round(sum.bytes), sum.expiresAtMs);
    } catch (IOException e) {
      throw StorageException.of(e, "sampling");
    }
  }

  /// Estimates the live keys and bytes in the tables. It divides the range's table entries into
  /// `blocks` equal parts, and samples one random block of each.
  private Sum sampleTables(Predicate<Entry> hasValue, int blocks) throws IOException {
    // The seed is fixed, so that the estimate changes only when the data does.
    var random = new SplittableRandom(0);
    double entries = slices.stream().mapToDouble(TableSlice::entries).sum();
    var live = new Sum();
    double weights = 0;
    int part = 0;
    double next = random.nextDouble() * entries / blocks;
    double before = 0;
    for (var slice : slices) {
      while (part < blocks && next < before + slice.entries()) {
        var samples = slice.sample((next - before) / slice.entries(), random);
        for (var sample : samples) {
          if (hasValue.test(sample.entry()) && isNewestInSpan(sample.entry())) {
            live.add(sample.entry(), sample.weight());
          }
        }
        // Dividing by the actual weights makes the result exact if all entries are live. That needs
        // the exact number of entries, which is known only for a whole table.
        weights +=
            slice.isWhole() ? samples.stream().mapToDouble(TableSlice.Sample::weight).sum() : 1;
        part++;
        next = (part + random.nextDouble()) * entries / blocks;
      }
      before += slice.entries();
    }
    double scale = weights == 0 ? 0 : entries / weights;
    live.keys *= scale;
    live.bytes *= scale;
    return live;
  }

  private boolean isNewestInSpan(Entry entry) throws IOException {
    byte[] key = entry.copyOfKey();
    var newest = new Entry();
    return span.touches(key, key)
        && view.get(key, sequence, newest)
        && newest.sequence() == entry.sequence();
  }
}
