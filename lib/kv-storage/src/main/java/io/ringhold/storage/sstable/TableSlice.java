package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The blocks of a table that may hold the keys of a span, as a source of random samples.
///
/// @param start where the first of those blocks begins, as a share of all blocks, from 0 to 1
/// @param end where the last of them ends, likewise
public record TableSlice(Table table, double start, double end) {
  /// The most entries that are taken from one block, because each costs the caller a lookup.
  private static final int ENTRIES_PER_BLOCK = 4;

  /// @param weight the expected sum of the weights of one call of [#sample] is 1, if the slice is
  ///   the whole table. Entries of a block with many get more, because they are chosen less often
  public record Sample(Entry entry, double weight) {}

  /// Returns the part of the table, in whole blocks, that may hold keys of the span. It opens the
  /// table only if an end of the span lies within the table's key range.
  public static TableSlice of(Table table, Span span) throws IOException {
    var info = table.info();
    double start = span.startsBehind(info.firstKey()) ? shareUpTo(table, span.from(), 0) : 0;
    byte[] to = span.to();
    double end = to != null && span.endsBefore(info.lastKey()) ? shareUpTo(table, to, 1) : 1;
    return new TableSlice(table, start, end);
  }

  private static double shareUpTo(Table table, byte[] key, int blocksMore) throws IOException {
    var index = table.opened().index();
    var page = index.page(index.pageOf(key), CachePolicy.ASKED);
    int block = page.number() * IndexPage.BLOCKS + page.floor(key);
    return (double) (block + blocksMore) / index.blocks();
  }

  public boolean isWhole() {
    return start == 0 && end == 1;
  }

  /// Returns the number of entries, which is an estimate unless the slice is the whole table.
  public double entries() {
    return (end - start) * table.info().properties().entries();
  }

  public double bytes() {
    return (end - start) * table.info().bytes();
  }

  /// Reads one block, and returns some of its entries.
  ///
  /// @param position chooses the block, from 0 for the first to 1 for the last
  public List<Sample> sample(double position, RandomGenerator random) throws IOException {
    var opened = table.opened();
    int blocks = opened.index().blocks();
    int number = Math.min(blocks - 1, (int) ((start + position * (end - start)) * blocks));
    var block = opened.block(number, CachePolicy.ASKED);
    int step = Math.ceilDiv(block.count(), ENTRIES_PER_BLOCK);
    double weight = (double) step * blocks / table.info().properties().entries();
    var samples = new ArrayList<Sample>();
    for (int index = random.nextInt(step); index < block.count(); index += step) {
      var entry = new Entry();
      block.read(index, block.key(index), entry);
      samples.add(new Sample(entry, weight));
    }
    return samples;
  }
}
