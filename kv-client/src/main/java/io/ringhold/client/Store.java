package io.ringhold.client;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The keys under a prefix of a STRONG keyspace, with values of one type. All keys that you give
/// and get are without that prefix.
///
/// Reads are linearizable, and each write is applied once, however often the client has to send it.
/// Calls block, and throw [KvException] or [CodecException]. A store is immutable, cheap to make,
/// and safe for any number of threads.
public final class Store<V> {
  private final ObservedClient calls;
  private final String keyspace;
  private final StoreEncoding<V> encoding;
  private final ReadLevel level;

  Store(ObservedClient calls, String keyspace, StoreEncoding<V> encoding, ReadLevel level) {
    this.calls = calls;
    this.keyspace = keyspace;
    this.encoding = encoding;
    this.level = level;
  }

  /// Returns a key's value; empty if the key does not exist.
  public Optional<V> get(String key) {
    return read("get", key).map(Stored::value);
  }

  /// Returns a key's value with its version and expiry; empty if the key does not exist.
  public Optional<Stored<V>> entry(String key) {
    return read("entry", key);
  }

  private Optional<Stored<V>> read(String verb, String key) {
    return call(
        verb, kv -> kv.get(keyspace, encoding.key(key), level).entry().map(encoding::stored));
  }

  /// Writes a value, and returns its version. Without `ttl` or `keepTtl` the key never expires.
  public long put(String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    byte[] bytes = encoding.encode(key, value);
    return call(
        "put",
        kv ->
            all.keepsTtl
                ? kv.putKeepingTtl(keyspace, encoding.key(key), bytes, all.condition).version()
                : kv.put(keyspace, encoding.key(key), bytes, all.condition, all.ttl).version());
  }

  /// Deletes a key, and tells whether it existed.
  public boolean delete(String key, WriteOption... condition) {
    Condition only = WriteOption.onlyCondition(condition);
    return call("delete", kv -> kv.delete(keyspace, encoding.key(key), only).existed());
  }

  /// Changes a value by compare-and-set, and returns the new one. The key keeps its time to live.
  ///
  /// @param change runs again when somebody else has written the key meanwhile, but never after a
  ///   write that may have been applied
  /// @throws RefusedException with the reason `KEY_MISSING` if the key does not exist
  public V update(String key, UnaryOperator<V> change) {
    return call(
        "update", kv -> new CompareAndSetLoop<>(kv, keyspace, encoding, key).run(null, change));
  }

  /// Like [#update(String, UnaryOperator)], but a missing key counts as having the value `initial`.
  public V update(String key, V initial, UnaryOperator<V> change) {
    // Each round decodes a copy of its own, since the function may modify what it gets.
    byte[] bytes = encoding.encode(key, initial);
    return call(
        "update", kv -> new CompareAndSetLoop<>(kv, keyspace, encoding, key).run(bytes, change));
  }

  /// Adds to a value that is a decimal integer, and returns the sum. A missing key counts as 0.
  ///
  /// @param options a condition, and a time to live that applies only if this creates the key
  public long increment(String key, long by, WriteOption... options) {
    var all = WriteOption.all(options);
    return call(
        "increment",
        kv -> kv.increment(keyspace, encoding.key(key), by, all.condition, all.ttl).number());
  }

  /// Returns the time until a key expires; empty if it does not exist or never expires.
  public Optional<Duration> ttl(String key) {
    return call("ttl", kv -> kv.ttl(keyspace, encoding.key(key)).filter(left -> !left.isZero()));
  }

  /// Sets a key's time to live, counted from this call. Returns false if the key does not exist.
  public boolean expire(String key, Duration ttl, WriteOption... condition) {
    return setTtl("expire", key, WriteOption.ttl(ttl).ttl, WriteOption.onlyCondition(condition));
  }

  /// Removes a key's expiry. Returns false if the key does not exist.
  public boolean persist(String key, WriteOption... condition) {
    return setTtl("persist", key, Duration.ZERO, WriteOption.onlyCondition(condition));
  }

  private boolean setTtl(String verb, String key, Duration ttl, Condition condition) {
    return call(verb, kv -> kv.setTtl(keyspace, encoding.key(key), ttl, condition).isPresent());
  }

  /// Returns the values of the keys that exist, in the given order. They are not a snapshot.
  public Map<String, V> getMany(Collection<String> keys) {
    return call(
        "getMany",
        kv -> {
          Map<String, V> found = new LinkedHashMap<>();
          for (Read read : kv.getMany(keyspace, encoding.keys(keys), level)) {
            read.entry().map(encoding::stored).ifPresent(one -> found.put(one.key(), one.value()));
          }
          return found;
        });
  }

  /// Deletes keys, and tells how many existed. It is not atomic.
  public long deleteMany(Collection<String> keys) {
    List<byte[]> distinct = encoding.keys(keys.stream().distinct().toList());
    return Collections.frequency(call("deleteMany", kv -> kv.deleteMany(keyspace, distinct)), true);
  }

  /// Applies several writes atomically, and returns one version for each, in their order.
  ///
  /// ```java
  /// sessions.batch(writes -> writes.put("order", "3").delete("cart"));
  /// ```
  public List<Long> batch(Consumer<Batch<V>> writes) {
    var batch = new Batch<>(encoding);
    writes.accept(batch);
    return call("batch", kv -> kv.batch(keyspace, batch.mutations, Scope.ATOMIC).versions());
  }

  /// All entries of this store.
  public Listing<Stored<V>> scan() {
    return scan("");
  }

  /// The entries whose keys begin with `prefix`.
  public Listing<Stored<V>> scan(String prefix) {
    return new Listing<>(
        encoding,
        encoding.range(prefix),
        () -> calls.steps("scan", keyspace, (kv, range) -> kv.scan(keyspace, range, level)),
        encoding::stored);
  }

  /// Like [#scan(String)], but each pass over the listing reads its own snapshot of the cluster. It
  /// fails like [KvClient#scanSnapshot]. If a pass stops early, its snapshot ends when the iterator
  /// is garbage collected or the connection is closed, and after 5 minutes at the latest.
  public Listing<Stored<V>> snapshot(String prefix) {
    return new Listing<>(
        encoding,
        encoding.range(prefix),
        () -> new SnapshotPager(calls, keyspace),
        encoding::stored);
  }

  /// All keys of this store. No values are fetched.
  public Listing<String> keys() {
    return keys("");
  }

  /// The keys that begin with `prefix`.
  public Listing<String> keys(String prefix) {
    return new Listing<>(
        encoding,
        encoding.range(prefix),
        () -> calls.steps("keys", keyspace, (kv, range) -> kv.scanKeys(keyspace, range, level)),
        entry -> encoding.shortKey(entry.key()));
  }

  /// How many keys this store has. The nodes visit each of them, in one snapshot of the cluster.
  public long count() {
    return count("");
  }

  /// How many keys begin with `prefix`.
  public long count(String prefix) {
    return call("count", kv -> kv.count(keyspace, encoding.range(prefix)));
  }

  /// Like [#count(String)]. It pauses no writes, but may see half a transaction.
  public long countWithoutSnapshot(String prefix) {
    return call("count", kv -> kv.countWithoutSnapshot(keyspace, encoding.range(prefix), _ -> {}));
  }

  /// Deletes the keys that begin with `prefix`, and tells how many. It is not atomic.
  ///
  /// @throws RefusedException `INVALID_RANGE` if both `prefix` and the store's prefix are empty
  public long deletePrefix(String prefix) {
    if (encoding.fullKey(prefix).isEmpty()) {
      throw new RefusedException(
          "INVALID_RANGE",
          "an empty prefix covers the whole keyspace, so nothing was deleted; if you mean that, use KvClient.deleteRange");
    }
    return call("deletePrefix", kv -> kv.deleteRange(keyspace, encoding.range(prefix)));
  }

  /// Watches each write to this store that begins after this method returns. Close the result.
  public Changes<V> watch() {
    return watch("");
  }

  /// Like [#watch()], for the keys that begin with `prefix`.
  public Changes<V> watch(String prefix) {
    return watch(prefix, Watch.FROM_NOW);
  }

  /// Continues an earlier watch from its [Changes#position].
  public Changes<V> watch(String prefix, String position) {
    return call(
        "watch",
        kv -> new Changes<>(kv.watch(keyspace, encoding.range(prefix), position, false), encoding));
  }

  /// Loads this store into memory, and keeps the copy current. Close the result.
  public Mirror<V> mirror() {
    return call("mirror", kv -> Mirror.start(kv, keyspace, encoding, kv.options().deadline()));
  }

  /// Takes a lock: waits without limit for the key to be free, and holds it until you close it.
  ///
  /// The lock is a key of this store with an empty value, which scans, watches and mirrors try to
  /// decode. So give locks a prefix of their own.
  ///
  /// @param ttl from 1 s to 1 day: how long others wait if this process dies
  public Lease lock(String key, Duration ttl) {
    return call("lock", kv -> kv.acquire(keyspace, encoding.fullKey(key), new byte[0], ttl));
  }

  /// Like [#lock(String, Duration)]. Others can read `holder` as the value of the key.
  public Lease lock(String key, V holder, Duration ttl) {
    return call(
        "lock",
        kv -> kv.acquire(keyspace, encoding.fullKey(key), encoding.encode(key, holder), ttl));
  }

  /// Like [#lock(String, Duration)], but returns empty if the key is still taken after `wait`.
  public Optional<Lease> tryLock(String key, Duration ttl, Duration wait) {
    return call(
        "tryLock", kv -> kv.tryAcquire(keyspace, encoding.fullKey(key), new byte[0], ttl, wait));
  }

  /// Returns a view of this store whose writes throw [FencedException] once the fence's lock has
  /// ended. The view may write any key, but the lock must be in the same keyspace.
  public Store<V> fenced(Fence fence) {
    return new Store<>(calls.with(kv -> kv.fenced(fence, false)), keyspace, encoding, level);
  }

  /// Like [#fenced], but the keys that the view puts are deleted when the lock ends. They need the
  /// lock's hash tag (`{jobs}/1` for the lock `jobs`). A [Transaction] cannot write to this view.
  public Store<V> attached(Fence fence) {
    return new Store<>(calls.with(kv -> kv.fenced(fence, true)), keyspace, encoding, level);
  }

  /// Returns this store with another deadline for each call, retries included. A call on many keys
  /// gets that time for each request. The deadline does not limit the wait for a lock or for a
  /// watch's next change: these fail only if the cluster is unavailable for that long. A lock uses
  /// the connection's own deadline if that is longer.
  public Store<V> withDeadline(Duration deadline) {
    return new Store<>(calls.with(kv -> kv.withDeadline(deadline)), keyspace, encoding, level);
  }

  /// Returns this store with another read level for `get`, `entry`, `getMany`, `scan` and `keys`.
  public Store<V> withReadLevel(ReadLevel level) {
    return new Store<>(calls, keyspace, encoding, level);
  }

  /// Returns an asynchronous view. All such views in a program share up to 256 daemon threads.
  public AsyncStore<V> async() {
    return async(AsyncStore.THREADS);
  }

  /// Returns an asynchronous view. Each call blocks a thread of `executor`, so use virtual threads.
  public AsyncStore<V> async(Executor executor) {
    return new AsyncStore<>(
        this, calls.client().options().deadline(), executor, calls.client().calls().traces());
  }

  KvClient client() {
    return calls.client();
  }

  String keyspace() {
    return keyspace;
  }

  StoreEncoding<V> encoding() {
    return encoding;
  }

  private <R> R call(String verb, Function<KvClient, R> body) {
    return calls.call(verb, keyspace, body);
  }
}
