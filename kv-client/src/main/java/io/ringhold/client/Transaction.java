package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.TxnRequest.Write;
import io.ringhold.client.ReadSet.Span;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An optimistic transaction: one run of the function of [Ringhold#transact]. It records its reads,
/// and buffers its writes until the function has returned. It is for one thread.
///
/// It uses the keyspace, prefix, codec and fence of a store, but not its read level or deadline.
public final class Transaction {
  private static final int SCAN_LIMIT_MAX = 999;

  private final TxnQueueClient queueClient;
  private final KvClient connection;
  private final ReadSet reads;
  private final Map<QualifiedKey, Write.Builder> writes = new LinkedHashMap<>();
  private final Set<Held> leases = new LinkedHashSet<>();
  private final Set<String> clusterIds = new HashSet<>();
  private boolean isOver;

  private record Held(QualifiedKey lease, long token) {}

  private Transaction(KvClient connection, TxnQueueClient queueClient) {
    this.connection = connection;
    this.queueClient = queueClient;
    reads = new ReadSet(queueClient);
  }

  static <R> R run(KvClient client, Function<Transaction, R> body) {
    var queueClient = new TxnQueueClient(client);
    Set<QualifiedKey> written = Set.of();
    try {
      while (true) {
        var transaction = new Transaction(client, queueClient);
        R result;
        try {
          result = body.apply(transaction);
        } catch (UnavailableException | IndeterminateException e) {
          throw e; // no mix of old and new values is the cause of these
        } catch (RuntimeException | AssertionError e) {
          if (transaction.readsHoldAfter(e)) {
            throw e;
          }
          continue;
        } finally {
          transaction.isOver = true;
        }
        requireFinished(result);
        if (transaction.commit()) {
          written = transaction.reads.queuesWrittenBy(transaction.writes.keySet());
          return result;
        }
      }
    } finally {
      queueClient.leave(written);
    }
  }

  /// Rejects an unfinished asynchronous result, as a commit would miss the writes still to come.
  private static void requireFinished(@Nullable Object result) {
    if (result instanceof Future<?> future && !future.isDone()) {
      throw new IllegalArgumentException(
          "the function of transact has returned a future that is not done, so nothing was written; wait for it inside the function, or start it after transact");
    }
  }

  /// The value, after the writes of this transaction so far; empty if the key does not exist. Only
  /// the first read of a key asks the cluster.
  public <V> Optional<V> get(Store<V> store, String key) {
    // The codec gets a copy, since the function may modify what it gets.
    return value(qualify(store, key))
        .map(value -> store.encoding().decode(key, value.toByteArray()));
  }

  /// Returns the first `limit` entries whose keys begin with `prefix`, with this transaction's
  /// writes so far applied. The transaction is retried if others add, delete or change a key in the
  /// part that was read. All ranges that it scans must lie within the same hash tag (`{tag}`).
  ///
  /// @param limit from 1 to 999
  public <V> Map<String, V> scan(Store<V> store, String prefix, int limit) {
    return scan(store, store.keys(prefix), limit);
  }

  /// Like [#scan(Store, String, int)], for the range and direction of the listing `keys`.
  ///
  /// @param keys such as `store.keys("{jobs}/").reversed()`
  public <V> Map<String, V> scan(Store<V> store, Listing<String> keys, int limit) {
    if (limit < 1 || limit > SCAN_LIMIT_MAX) {
      throw new IllegalArgumentException(
          "the limit of a scan in a transaction is 1 to %d, not %d"
              .formatted(SCAN_LIMIT_MAX, limit));
    }
    String keyspace = qualify(store, "").keyspace();
    ScanRange range = keys.rangeIn(store.encoding());
    Span asked = Span.of(keyspace, range);
    Map<String, V> found = new LinkedHashMap<>();
    if (!asked.contains(asked.from())) {
      return found;
    }
    // The cluster may return keys that this transaction takes for missing.
    long hidden = knownIn(asked).filter(qualified -> value(qualified).isEmpty()).count();
    knownIn(reads.scan(keyspace, range.limit(limit + hidden)))
        .filter(qualified -> value(qualified).isPresent())
        .map(QualifiedKey::key)
        .sorted(range.reverse() ? Span.ORDER.reversed() : Span.ORDER)
        .limit(limit)
        .map(key -> store.encoding().shortKey(key.toByteArray()))
        .forEachOrdered(key -> found.put(key, get(store, key).orElseThrow()));
    return found;
  }

  private Stream<QualifiedKey> knownIn(Span span) {
    return Stream.concat(reads.keys().stream(), writes.keySet().stream())
        .filter(span::contains)
        .distinct();
  }

  /// Writes a value when the transaction commits. Without the option `ttl` it never expires.
  ///
  /// @param options any but [WriteOption#keepTtl]. This call checks a condition by reading the key,
  ///   and throws if it fails. `ifVersion` means the version from before this transaction
  public <V> void put(Store<V> store, String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    if (all.keepsTtl) {
      throw new IllegalArgumentException(
          "a transaction cannot keep a time to live; give it with ttl");
    }
    var bytes = ByteString.copyFrom(store.encoding().encode(key, value));
    write(
        store,
        key,
        all.condition,
        Write.newBuilder().setPut(bytes).setTtlMs(ProtoMapper.ttlMs(all.ttl)));
  }

  /// Deletes a key when the transaction commits.
  ///
  /// @param condition as for [#put]
  public void delete(Store<?> store, String key, WriteOption... condition) {
    write(store, key, WriteOption.onlyCondition(condition), Write.newBuilder().setDelete(true));
  }

  /// Adds `by` to a decimal integer at the commit, without reading it, so concurrent increments do
  /// not conflict. This transaction cannot read the key afterwards, or have put or deleted it.
  ///
  /// @param options as for [#put]. A time to live applies only if this creates the key
  public void increment(Store<?> store, String key, long by, WriteOption... options) {
    var all = WriteOption.all(options);
    var first = Write.newBuilder().setIncrement(0).setTtlMs(ProtoMapper.ttlMs(all.ttl));
    QualifiedKey qualified = qualify(store, key);
    Write.Builder earlier = writes.getOrDefault(qualified, first);
    if (!earlier.hasIncrement()) {
      throw mixesIncrement(qualified);
    }
    long sum;
    try {
      sum = Math.addExact(earlier.getIncrement(), by);
    } catch (ArithmeticException e) {
      throw new RefusedException(
          "OVERFLOW",
          "the increments of '%s' add up to more than 64 bits hold; nothing was changed. Count in larger units"
              .formatted(qualified.key().toStringUtf8()),
          Map.of(),
          e);
    }
    write(store, key, all.condition, earlier.clone().setIncrement(sum));
  }

  private static IllegalStateException mixesIncrement(QualifiedKey qualified) {
    return new IllegalStateException(
        "a transaction cannot read '%s' after an increment, or increment it after another write; use get and put for that key"
            .formatted(qualified.key().toStringUtf8()));
  }

  /// Reads a key, and makes it expire `ttl` after the commit. Returns false if the key is missing.
  public boolean expire(Store<?> store, String key, Duration ttl) {
    return setTtl(store, key, WriteOption.ttl(ttl).ttl);
  }

  /// Reads a key, and removes its expiry at the commit. Returns false if it is missing.
  public boolean persist(Store<?> store, String key) {
    return setTtl(store, key, Duration.ZERO);
  }

  private boolean setTtl(Store<?> store, String key, Duration ttl) {
    QualifiedKey qualified = qualify(store, key);
    boolean exists = value(qualified).isPresent();
    if (exists) {
      Write.Builder write = writes.getOrDefault(qualified, Write.newBuilder().setSetTtl(true));
      write(store, key, Condition.NONE, write.clone().setTtlMs(ProtoMapper.ttlMs(ttl)));
    }
    return exists;
  }

  private void write(Store<?> store, String key, Condition condition, Write.Builder write) {
    QualifiedKey qualified = qualify(store, key);
    if (!holds(condition, qualified)) {
      throw new ConditionFailedException(
          AttemptFailure.CONDITION_FAILED,
          "the condition on '%s' does not hold, so the transaction does not write it; read the key, and decide again"
              .formatted(qualified.key().toStringUtf8()),
          Map.of(),
          null);
    }
    ProtoMapper.Guard guard = store.client().guard();
    if (guard.wire().hasFence()) {
      var fence = guard.inTransaction();
      leases.add(
          new Held(new QualifiedKey(qualified.keyspace(), fence.getLease()), fence.getToken()));
    }
    writes.put(qualified, write.setKeyspace(qualified.keyspace()).setKey(qualified.key()));
  }

  /// Evaluates a condition in the client, so that a commit's checks can fail only by a conflict.
  private boolean holds(Condition condition, QualifiedKey qualified) {
    if (condition instanceof Condition.IfVersion is) {
      return reads.get(qualified).filter(entry -> entry.version() == is.version()).isPresent();
    }
    return !(condition instanceof Condition.IfAbsent) || value(qualified).isEmpty();
  }

  private QualifiedKey qualify(Store<?> store, String key) {
    if (isOver) {
      throw new IllegalStateException(
          "this transaction is over; use it only inside the function that you give to transact");
    }
    if (!store.client().hasConnectionOf(connection)) {
      throw new IllegalArgumentException(
          "the store is of another connection; make it from the Ringhold on which you call transact");
    }
    clusterIds.addAll(store.client().binding().requiredIds());
    return new QualifiedKey(store.keyspace(), ProtoMapper.bytes(store.encoding().key(key)));
  }

  private Optional<ByteString> value(QualifiedKey qualified) {
    Write.Builder own = writes.get(qualified);
    if (own == null || own.getSetTtl()) {
      return reads.get(qualified).map(entry -> ProtoMapper.bytes(entry.value()));
    }
    if (own.hasIncrement()) {
      throw mixesIncrement(qualified);
    }
    return own.hasPut() ? Optional.of(own.getPut()) : Optional.empty();
  }

  /// Drops the writes after the transaction's function threw, and returns whether its reads are
  /// still current. If not, inconsistent reads may have caused the exception, so it is retried.
  private boolean readsHoldAfter(Throwable thrown) {
    writes.clear();
    leases.clear();
    try {
      return commit();
    } catch (KvException e) {
      e.addSuppressed(thrown);
      throw e;
    }
  }

  /// Commits the writes. Returns false, and writes nothing, if a key changed since it was read.
  private boolean commit() {
    var txn = new Txn();
    List<QualifiedKey> checked = reads.addChecksTo(txn);
    if (checked.isEmpty() && writes.isEmpty()) {
      return true;
    }
    for (Held held : leases) {
      txn.ifHeld(held.lease().keyspace(), held.lease().key().toByteArray(), held.token());
    }
    writes.values().forEach(txn::add);
    try {
      queueClient.timer().client().requiring(clusterIds).txn(txn);
      return true;
    } catch (ConditionFailedException e) {
      queueClient.lost(e, checked);
      return false;
    }
  }
}
