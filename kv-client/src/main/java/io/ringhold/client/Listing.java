package io.ringhold.client;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Entries or keys, in the order of the keys' bytes. Each loop over it reads the cluster anew, and
/// sees no snapshot.
///
/// It fetches in steps and keeps no call open between them. So it needs no closing, and a loop may
/// be slow or stop early.
public final class Listing<T> implements Iterable<T> {
  // Small steps for loops that want only the first entries, and large ones for the others.
  private static final int ENTRIES_AT_FIRST = 128;
  private static final int ENTRIES_MAX = 8192;
  private static final int BYTES_PER_STEP = 4 << 20;

  private final Layout<?> layout;
  private final ScanRange range;
  private final Function<ScanRange, Step> fetch;
  private final Function<Entry, T> convert;

  Listing(
      Layout<?> layout,
      ScanRange range,
      Function<ScanRange, Step> fetch,
      Function<Entry, T> convert) {
    this.layout = layout;
    this.range = range;
    this.fetch = fetch;
    this.convert = convert;
  }

  /// Only this key and higher ones.
  public Listing<T> from(String key) {
    byte[] from = layout.key(key);
    return Arrays.compareUnsigned(from, range.from()) > 0
        ? of(new ScanRange(from, range.to(), range.reverse(), 0))
        : this;
  }

  /// Only keys below this one.
  public Listing<T> before(String key) {
    // An empty end would mean "no end". No key is below a single zero.
    byte[] to = layout.fullKey(key).isEmpty() ? new byte[1] : layout.key(key);
    return endsAfter(range, to) ? of(new ScanRange(range.from(), to, range.reverse(), 0)) : this;
  }

  /// The same in the opposite order.
  public Listing<T> reversed() {
    return of(range.reversed());
  }

  /// The same as a lazy stream.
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

  private Listing<T> of(ScanRange other) {
    return new Listing<>(layout, other, fetch, convert);
  }

  private static boolean endsAfter(ScanRange range, byte[] key) {
    return range.to().length == 0 || Arrays.compareUnsigned(key, range.to()) < 0;
  }

  /// @param rest null after the last step
  record Step(Queue<Entry> entries, @Nullable ScanRange rest) {
    static Step of(Scan scan, ScanRange range) {
      var entries = new ArrayDeque<Entry>();
      long bytes = 0;
      try (scan) {
        while (scan.hasNext()) {
          Entry entry = scan.next();
          entries.add(entry);
          bytes += entry.key().length + entry.values().stream().mapToLong(one -> one.length).sum();
          if (bytes >= BYTES_PER_STEP || entries.size() == range.limit()) {
            long fitting = Math.max(1, entries.size() * (long) BYTES_PER_STEP / bytes);
            return new Step(
                entries, after(entry.key(), range).limit(Math.min(fitting, ENTRIES_MAX)));
          }
        }
      }
      return new Step(entries, null);
    }

    private static ScanRange after(byte[] key, ScanRange range) {
      return range.reverse()
          ? ScanRange.between(range.from(), key).reversed()
          : ScanRange.between(ScanRange.key(key).to(), range.to());
    }
  }
}
