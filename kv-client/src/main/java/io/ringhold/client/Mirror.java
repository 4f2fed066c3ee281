package io.ringhold.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A copy of a [Store] in memory, which a thread keeps current with a watch. Reads ask no node, and
/// are safe on any thread.
///
/// It lags behind the cluster, also behind your own writes, and can show a part of a batch. Values
/// expire by the clock of this machine. While the cluster does not answer, it serves what it has:
/// see [#failure]. Once it or its connection is closed, reads throw [IllegalStateException].
///
/// A key never goes back to an earlier state. If the endpoints lead to a recovered cluster, the
/// mirror loads the keys of that one.
public final class Mirror<V> implements AutoCloseable {
  private static final Duration BETWEEN_SWEEPS = Duration.ofSeconds(10);
  private static final String ENDED = "the mirror is closed and out of date; make a new one";

  private final KvClient client;
  private final String keyspace;
  private final StoreEncoding<V> encoding;
  private final Duration toleratedOutage;
  private final Thread follower = new Thread(this::follow, "ringhold-mirror");
  private volatile Copy copy;
  private volatile @Nullable KvException failure;
  private volatile boolean closed;

  private record Copy(Watch watch, MirroredEntries entries, WatchPosition afterScan) {
    void advance() {
      watch.nextPage().forEach(entries::apply);
      if (entries.hidesNewKeys() && WatchPosition.parse(watch.position()).hasReached(afterScan)) {
        entries.showNewKeys();
      }
    }
  }

  private Mirror(
      KvClient client, String keyspace, StoreEncoding<V> encoding, Duration toleratedOutage) {
    this.client = client;
    this.keyspace = keyspace;
    this.encoding = encoding;
    this.toleratedOutage = toleratedOutage;
    copy = load();
  }

  static <V> Mirror<V> start(
      KvClient client, String keyspace, StoreEncoding<V> encoding, Duration toleratedOutage) {
    var mirror = new Mirror<>(client, keyspace, encoding, toleratedOutage);
    mirror.follower.setDaemon(true);
    mirror.follower.start();
    return mirror;
  }

  /// Returns a key's value, decoded anew on each read; empty if the key does not exist.
  public Optional<V> get(String key) {
    return entries().get(encoding.key(key), Instant.now()).map(entry -> value(key, entry));
  }

  /// All keys and values, in a new map.
  public SortedMap<String, V> toMap() {
    SortedMap<String, V> map = new TreeMap<>();
    for (Entry entry : entries().all(Instant.now())) {
      String key = encoding.shortKey(entry.key());
      map.put(key, value(key, entry));
    }
    return map;
  }

  /// Returns the error that keeps the mirror from following changes, if any. The mirror keeps
  /// retrying, except after `CLOSED`. An outage is reported only once it has outlasted the store's
  /// deadline. An exhausted quota is not reported, nor is one shard's outage while the other shards
  /// send changes without a pause.
  public Optional<KvException> failure() {
    if (closed) {
      return Optional.of(new UnavailableException("CLOSED", ENDED));
    }
    return Optional.ofNullable(failure);
  }

  private V value(String key, Entry entry) {
    return encoding.decode(key, entry.value().clone()); // a codec may hand the array out
  }

  private MirroredEntries entries() {
    if (closed) {
      throw new IllegalStateException(ENDED);
    }
    return copy.entries();
  }

  /// Starts a watch and then scans the store. In that order, no write falls between the two.
  private Copy load() {
    KvClient source = client.inOneCluster();
    Watch watch = source.watch(keyspace, encoding.range(""), Watch.FROM_NOW, false);
    try (Scan scan = source.scan(keyspace, encoding.range(""), ReadLevel.LINEARIZABLE)) {
      var entries = new MirroredEntries();
      scan.forEachRemaining(entries::put);
      try (Watch later = source.watch(keyspace, encoding.range(""), Watch.FROM_NOW, false)) {
        return new Copy(watch, entries, WatchPosition.parse(later.position()));
      }
    } catch (RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  private void follow() {
    var backoff = new Backoff();
    var sweep = Deadline.in(BETWEEN_SWEEPS);
    try {
      while (!closed) {
        try {
          advance();
          failure = copy.watch().lastingFailure(toleratedOutage);
        } catch (KvException e) {
          failure = e;
          if (e.reason().equals("CLOSED")) {
            return;
          }
          Thread.sleep(backoff.next(Duration.ZERO).toMillis());
        }
        if (sweep.remaining().isZero()) {
          copy.entries().dropExpired(Instant.now());
          sweep = Deadline.in(BETWEEN_SWEEPS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      closed = true;
      copy.watch().close();
    }
  }

  private void advance() {
    // After a refusal, such as HISTORY_GONE, the position may be of no use any more.
    if (failure instanceof RefusedException) {
      copy = load();
    } else {
      copy.advance();
    }
  }

  @Override
  public void close() {
    closed = true;
    follower.interrupt();
  }
}
