package io.ringhold.client;

import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;

/// A [Watch] of a [Store]: each change once, and those of one key in their order. It reconnects by
/// itself. One thread reads, and any thread may close it, which ends a loop over it.
///
/// After an [UnavailableException] or a [CodecException] you can read on.
public final class Changes<V> implements Iterable<Changes.Event<V>>, AutoCloseable {
  /// A put or a delete.
  ///
  /// @param key without the prefix of the store
  /// @param value empty for a delete
  /// @param expiresAt empty for never. No further event comes when the value expires
  public record Event<V>(
      String key, Optional<V> value, long version, Optional<Instant> expiresAt) {}

  private final Watch watch;
  private final StoreEncoding<V> encoding;
  private String transaction = "";

  Changes(Watch watch, StoreEncoding<V> encoding) {
    this.watch = watch;
    this.encoding = encoding;
  }

  /// Waits for the next change.
  ///
  /// @throws java.util.NoSuchElementException when the watch is closed
  public Event<V> next() {
    Change change = watch.next();
    transaction = watch.transactionOf(change);
    String key = encoding.shortKey(change.key());
    return new Event<>(
        key,
        Optional.ofNullable(change.value()).map(value -> encoding.decode(key, value)),
        change.version(),
        Optional.ofNullable(change.expiresAt()));
  }

  /// The id of the transaction that made the change that was read last; empty if none did.
  public String transaction() {
    return transaction;
  }

  /// Returns the position from which [Store#watch(String, String)] can resume. The resumed watch
  /// misses no change, but can repeat the last ones.
  public String position() {
    return watch.position();
  }

  /// Returns an iterator over the unread changes, which blocks for more until the watch is closed.
  @Override
  public Iterator<Event<V>> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return watch.hasNext();
      }

      @Override
      public Event<V> next() {
        return Changes.this.next();
      }
    };
  }

  @Override
  public void close() {
    watch.close();
  }
}
