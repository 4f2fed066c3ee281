package io.ringhold.client;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// An iterable range of entries or keys, in the order of the keys' bytes. Each loop over it reads
/// the cluster anew, and sees a snapshot only if it is from [Store#snapshot].
///
/// It fetches in steps and needs no closing, so a loop may be slow or stop early.
public final class Listing<T> implements Iterable<T> {
  // Small steps for loops that want only the first entries, and large ones for the others.
  private static final int ENTRIES_AT_FIRST = 128;
  private static final int ENTRIES_MAX = 8192;
  static final int BYTES_PER_STEP = 4 << 20;

  private final StoreEncoding<?> encoding;
  private final ScanRange range;
  private final Supplier<Function<ScanRange, Step>> loops;
  private final Function<Entry, T> convert;

  /// @param loops is called once per iterator, for the function that fetches a range's first page
  Listing(
      StoreEncoding<?> encoding,
      ScanRange range,
      Supplier<Function<ScanRange, Step>> loops,
      Function<Entry, T> convert) {
    this.encoding = encoding;
    this.range = range;
    this.loops = loops;
    this.convert = convert;
  }

  /// Returns this listing restricted to the given key and higher keys.
  public Listing<T> from(String key) {
    byte[] from = encoding.key(key);
    return Arrays.compareUnsigned(from, range.from()) > 0
        ? of(new ScanRange(from, range.to(), range.reverse(), 0))
        : this;
  }

  /// Returns this listing restricted to the keys below the given key.
  public Listing<T> before(String key) {
    // An empty end would mean "no end". No key is below a single zero.
    byte[] to = encoding.fullKey(key).isEmpty() ? new byte[1] : encoding.key(key);
    return endsAfter(range, to) ? of(new ScanRange(range.from(), to, range.reverse(), 0)) : this;
  }

  public Listing<T> reversed() {
    return of(range.reversed());
  }

  /// Returns this listing as a lazy stream.
  public Stream<T> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  @Override
  public Spliterator<T> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private final Function<ScanRange, Step> fetch = loops.get();
      private Step step = new Step(new ArrayDeque<>(), range.limit(ENTRIES_AT_FIRST));

      @Override
      public boolean hasNext() {
        ScanRange rest = step.rest();
        if (step.entries().isEmpty() && rest != null && endsAfter(rest, rest.from())) {
          step = fetch.apply(rest);
        }
        return !step.entries().isEmpty();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException("the scan is at its end");
        }
        return convert.apply(step.entries().remove());
      }
    };
  }

  ScanRange rangeIn(StoreEncoding<?> store) {
    if (!store.prefix().equals(encoding.prefix())) {
      throw new IllegalArgumentException("the keys are of another store; take them from this one");
    }
    return range;
  }

  private Listing<T> of(ScanRange other) {
    return new Listing<>(encoding, other, loops, convert);
  }

  private static boolean endsAfter(ScanRange range, byte[] key) {
    return range.to().length == 0 || Arrays.compareUnsigned(key, range.to()) < 0;
  }

  /// @param rest the range that is still to be fetched; null if `entries` is the last page
  record Step(Queue<Entry> entries, @Nullable ScanRange rest) {
    static Step of(Scan scan, ScanRange range) {
      var entries = new ArrayDeque<Entry>();
      long bytes = 0;
      try (scan) {
        while (scan.hasNext()) {
          Entry entry = scan.next();
          entries.add(entry);
          bytes += bytes(entry);
          if (bytes >= BYTES_PER_STEP || entries.size() == range.limit()) {
            return before(entries, bytes, range);
          }
        }
      }
      return new Step(entries, null);
    }

    /// Returns `entries`, which total `bytes`, as a page, with the rest of `range` still to fetch.
    /// The entry limit for that next fetch is chosen to give about 4 MiB.
    static Step before(Deque<Entry> entries, long bytes, ScanRange range) {
      long fitting = Math.max(1, entries.size() * (long) BYTES_PER_STEP / bytes);
      return new Step(
          entries, after(entries.getLast().key(), range).limit(Math.min(fitting, ENTRIES_MAX)));
    }

    static long bytes(Entry entry) {
      return entry.key().length + entry.values().stream().mapToLong(one -> one.length).sum();
    }

    private static ScanRange after(byte[] key, ScanRange range) {
      return range.reverse()
          ? ScanRange.between(range.from(), key).reversed()
          : ScanRange.between(ScanRange.key(key).to(), range.to());
    }
  }
}
