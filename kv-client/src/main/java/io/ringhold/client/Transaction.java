package io.ringhold.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One run of the function of [Ringhold#transact]. It remembers what was read, and holds the writes
/// back until the function has returned. For one thread.
///
/// Of a store it takes the keyspace, the prefix, the codec and the fence. Its read level and its
/// deadline do not count.
public final class Transaction {
  private final Rounds rounds;
  private final KvClient connection;
  private final Map<Place, Optional<Entry>> reads = new LinkedHashMap<>();
  private final Map<Place, Write> writes = new LinkedHashMap<>();
  private final Set<Held> leases = new LinkedHashSet<>();
  private final Set<String> clusterIds = new HashSet<>();
  private boolean isOver;

  /// @param value null for a delete
  private record Write(@Nullable ByteString value, Duration ttl) {}

  private record Held(Place lease, long token) {}

  private Transaction(KvClient connection, Rounds rounds) {
    this.connection = connection;
    this.rounds = rounds;
  }

  static <R> R run(KvClient client, Function<Transaction, R> body) {
    var rounds =
        new Rounds(
            client,
            () ->
                "the transaction ran out of time, because others kept writing the keys that it reads or the function is slow");
    for (; ; rounds.pause()) {
      var transaction = new Transaction(client, rounds);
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
        return result;
      }
    }
  }

  /// A commit would apply only those writes that the function's other threads have made so far.
  private static void requireFinished(@Nullable Object result) {
    if (result instanceof Future<?> future && !future.isDone()) {
      throw new IllegalArgumentException(
          "the function of transact has returned a future that is not done, so nothing was written; wait for it inside the function, or start it after transact");
    }
  }

  /// The value, after the writes of this transaction so far; empty if the key does not exist. Only
  /// the first read of a key asks the cluster.
  public <V> Optional<V> get(Store<V> store, String key) {
    return value(place(store, key)).map(value -> store.layout().decode(key, value));
  }

  /// Writes a value when the transaction commits. Without an option it never expires.
  ///
  /// @param options any but [WriteOption#keepTtl]. A condition reads the key, and throws here.
  ///   `ifVersion` means the version from before this transaction
  public <V> void put(Store<V> store, String key, V value, WriteOption... options) {
    var all = WriteOption.all(options);
    if (all.keepsTtl) {
      throw new IllegalArgumentException(
          "a transaction cannot keep a time to live; give it with ttl");
    }
    var bytes = ByteString.copyFrom(store.layout().encode(key, value));
    write(store, key, all.condition, new Write(bytes, all.ttl));
  }

  /// Deletes a key when the transaction commits.
  ///
  /// @param condition as for [#put]
  public void delete(Store<?> store, String key, WriteOption... condition) {
    write(store, key, WriteOption.onlyCondition(condition), new Write(null, Duration.ZERO));
  }

  private void write(Store<?> store, String key, Condition condition, Write write) {
    Place place = place(store, key);
    if (!holds(condition, place)) {
      throw new ConditionFailedException(
          Failure.CONDITION_FAILED,
          "the condition on '%s' does not hold, so the transaction does not write it; read the key, and decide again"
              .formatted(place.key().toStringUtf8()),
          Map.of(),
          null);
    }
    Wire.Guard guard = store.client().guard();
    if (guard.wire().hasFence()) {
      var fence = guard.inTransaction();
      leases.add(new Held(new Place(place.keyspace(), fence.getLease()), fence.getToken()));
    }
    writes.put(place, write);
  }

  /// Judged here and not by the cluster, so that each failed check of a commit is a conflict.
  private boolean holds(Condition condition, Place place) {
    if (condition instanceof Condition.IfVersion is) {
      return read(place).filter(entry -> entry.version() == is.version()).isPresent();
    }
    return !(condition instanceof Condition.IfAbsent) || value(place).isEmpty();
  }

  private Place place(Store<?> store, String key) {
    if (isOver) {
      throw new IllegalStateException(
          "this transaction is over; use it only inside the function that you give to transact");
    }
    if (!store.client().hasConnectionOf(connection)) {
      throw new IllegalArgumentException(
          "the store is of another connection; make it from the Ringhold on which you call transact");
    }
    clusterIds.addAll(store.client().binding().requiredIds());
    return new Place(store.keyspace(), Wire.bytes(store.layout().key(key)));
  }

  /// A copy, since the function may modify what it gets.
  private Optional<byte[]> value(Place place) {
    Write own = writes.get(place);
    return own == null
        ? read(place).map(entry -> entry.value().clone())
        : Optional.ofNullable(own.value()).map(ByteString::toByteArray);
  }

  private Optional<Entry> read(Place place) {
    return reads.computeIfAbsent(
        place,
        unread ->
            rounds
                .client()
                .get(unread.keyspace(), unread.key().toByteArray(), ReadLevel.LINEARIZABLE)
                .entry());
  }

  /// The function may have thrown only because it saw one key before a change and another after.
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

  /// False if a key has changed since it was read. Then nothing is written.
  private boolean commit() {
    if (reads.isEmpty() && writes.isEmpty()) {
      return true;
    }
    var txn = new Txn();
    reads.forEach((place, found) -> check(txn, place, found.orElse(null)));
    for (Held held : leases) {
      txn.ifHeld(held.lease().keyspace(), held.lease().key().toByteArray(), held.token());
    }
    writes.forEach((place, write) -> add(txn, place, write));
    try {
      rounds.client().requiring(clusterIds).txn(txn);
      return true;
    } catch (ConditionFailedException e) {
      return false;
    }
  }

  private static void check(Txn txn, Place place, @Nullable Entry found) {
    if (found == null) {
      txn.ifAbsent(place.keyspace(), place.key().toByteArray());
    } else {
      txn.ifVersion(place.keyspace(), place.key().toByteArray(), found.version());
    }
  }

  private static void add(Txn txn, Place place, Write write) {
    ByteString value = write.value();
    if (value == null) {
      txn.delete(place.keyspace(), place.key().toByteArray());
    } else {
      txn.put(place.keyspace(), place.key().toByteArray(), value.toByteArray(), write.ttl());
    }
  }
}
