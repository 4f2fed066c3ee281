package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.ringhold.available.Verb;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Rewrite;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.txn.Condition;
import io.ringhold.txn.Txn;
import io.ringhold.txn.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The journey of a [Transaction]: keyspaces, limits, the gate, a coordinator.
final class TransactionCall {
  /// Checking more keys than this would hold up the other calls of an event loop.
  private static final int KEYS_WITHOUT_THREAD_MAX = 32;

  private final Requests requests;
  private final Caller caller;
  private final Map<String, Keyspace> keyspaces = new HashMap<>();

  TransactionCall(Requests requests, Caller caller) {
    this.requests = requests;
    this.caller = caller;
  }

  CompletableFuture<Transaction.Done> start(Transaction asked) {
    List<Transaction.In<?>> items = new ArrayList<>(asked.checks());
    items.addAll(asked.reads());
    items.addAll(asked.writes());
    for (var item : items) {
      keyspaces.computeIfAbsent(
          item.keyspace(), name -> requests.keyspaces().find(name).orElse(null));
      if (items.size() > KEYS_WITHOUT_THREAD_MAX || !keyspaces.containsKey(item.keyspace())) {
        return startAside(asked);
      }
    }
    Txn txn = Result.of(() -> stored(asked)).orThrow();
    List<Use> uses = uses(txn);
    return requests.gate().denial(caller.who(), uses) == null
        ? commit(asked, txn, uses)
        : startAside(asked);
  }

  /// A thread can ask the meta group for a keyspace, and write a denial to the audit log.
  private CompletableFuture<Transaction.Done> startAside(Transaction asked) {
    return caller
        .aside(() -> {
          Txn txn = stored(asked);
          List<Use> uses = uses(txn);
          requests.gate().permit(caller.who(), uses);
          return commit(asked, txn, uses);
        })
        .thenCompose(Result::orThrow);
  }

  private CompletableFuture<Transaction.Done> commit(Transaction asked, Txn txn, List<Use> uses) {
    Gate gate = requests.gate();
    requests.keyspaces().requireTransactions();
    for (var write : asked.writes()) {
      if (write.what() instanceof Write.Put || write.what() instanceof Write.Increment) {
        WritePath.requireRoom(requireNonNull(keyspaces.get(write.keyspace())));
      }
    }
    gate.admit(caller.who());
    gate.charge(caller.who(), uses.size(), () -> bytes(txn));
    var ended =
        CompletableFuture.completedFuture(new Commit(requests, txn, asked.identity()))
            .thenCompose(commit -> commit.start(caller, place -> place, place -> place));
    return ended.handleAsync(
        (_, _) ->
            charge(txn, gate.logged(caller.who(), uses, () -> Attempt.await(ended)).orThrow()),
        gate.audits(caller.who()) ? Thread::startVirtualThread : Runnable::run);
  }

  private Transaction.Done charge(Txn txn, Transaction.Done done) {
    long readBytes = done.reads().stream().mapToLong(Entry.Found::bytes).sum();
    boolean copies = txn.writes().stream().anyMatch(Write.SetTtl.class::isInstance);
    requests
        .gate()
        .charge(caller.who(), 0, () -> readBytes + (copies ? done.writes().number() : 0));
    caller.line().memory().shrinksTo(0);
    caller.line().memory().sends(readBytes);
    return done;
  }

  /// With storage keys.
  private Txn stored(Transaction asked) throws InterruptedException {
    if (asked.checks().isEmpty() && asked.reads().isEmpty() && asked.writes().isEmpty()) {
      throw Errors.invalid("EMPTY_BATCH", "the transaction has no checks, reads or writes");
    }
    requireFew(asked.checks(), "checks");
    requireFew(asked.reads(), "reads");
    requireFew(asked.writes(), "writes");
    List<Condition> checks = new ArrayList<>();
    for (var check : asked.checks()) {
      checks.add(stored(keyspace(check), check.what()));
    }
    List<Bytes> reads = new ArrayList<>();
    for (var read : asked.reads()) {
      reads.add(Limits.storageKey(keyspace(read), read.what()));
    }
    List<Write> writes = new ArrayList<>();
    for (var write : asked.writes()) {
      writes.add(stored(keyspace(write), write.what()));
    }
    requireEachOnce(reads, "reads");
    requireEachOnce(Lists.transform(writes, Write::key), "writes");
    var txn = new Txn(checks, reads, writes);
    Limits.require(
        "the transaction", bytes(txn), Limits.BATCH_BYTES_MAX, "bytes of keys and values");
    requireFewInOneTag(txn.ranges());
    return txn;
  }

  private static void requireFewInOneTag(List<Condition.IfCount> ranges) {
    long keys = 0;
    for (Condition.IfCount range : ranges) {
      if (StorageKeys.hash(range.key()) != StorageKeys.hash(ranges.getFirst().key())) {
        throw Errors.invalid(
            "INVALID_RANGE",
            "the ranges of a transaction must all have the same {tag}, because only one shard can check ranges at the commit; nothing was changed. Read the other keys one by one");
      }
      keys += Integer.toUnsignedLong(range.count());
    }
    Limits.require("the transaction", keys, Limits.BATCH_OPERATIONS_MAX, "keys in its ranges");
  }

  private static void requireFew(List<?> items, String what) {
    Limits.require("the transaction", items.size(), Limits.BATCH_OPERATIONS_MAX, what);
  }

  private static void requireEachOnce(List<Bytes> keys, String verb) {
    Set<Bytes> seen = new HashSet<>();
    for (int place = 0; place < keys.size(); place++) {
      if (!seen.add(keys.get(place))) {
        throw Errors.invalid(
            "DUPLICATE_KEY",
            "the transaction %s one key twice, at positions %d and %d; nothing was changed. Leave one out"
                .formatted(verb, keys.indexOf(keys.get(place)), place));
      }
    }
  }

  private Keyspace keyspace(Transaction.In<?> item) throws InterruptedException {
    Keyspace keyspace = keyspaces.get(item.keyspace());
    if (keyspace == null) {
      keyspace = requests.keyspaces().named(caller, item.keyspace());
      keyspaces.put(item.keyspace(), keyspace);
    }
    return Keyspaces.offering(keyspace, Verb.TRANSACTION);
  }

  private static Condition stored(Keyspace keyspace, Condition check) {
    return switch (check) {
      case Condition.IfAbsent(var key) -> new Condition.IfAbsent(Limits.storageKey(keyspace, key));
      case Condition.IfVersion(var key, var version) ->
          new Condition.IfVersion(Limits.storageKey(keyspace, key), version);
      case Condition.IfValue(var key, var value) ->
          new Condition.IfValue(Limits.storageKey(keyspace, key), value);
      case Condition.IfHeld(var key, var token) ->
          new Condition.IfHeld(Limits.storageKey(keyspace, key), token);
      case Condition.IfCount(var start, var end, var count) -> {
        KeyRange range = Limits.range(keyspace, start, end);
        if (!StorageKeys.shareTag(range)) {
          throw Errors.invalid(
              "INVALID_RANGE",
              "a transaction can read a range only within one {tag}, because other keys are spread over all shards; nothing was changed. Give the keys from '%.100s' a common tag, as in '{jobs}/1'"
                  .formatted(start));
        }
        yield new Condition.IfCount(range.from(), requireNonNull(range.to()), count);
      }
    };
  }

  private static Write stored(Keyspace keyspace, Write write) {
    Bytes key = Limits.storageKey(keyspace, write.key());
    return switch (write) {
      case Write.Put(var _, var value, var ttlMs) -> {
        Limits.require("the value", value.length(), keyspace.valueBytesMax(), "bytes");
        Limits.requireTtl(ttlMs);
        yield new Write.Put(key, value, ttlMs);
      }
      case Write.Delete _ -> new Write.Delete(key);
      case Write.Increment(var _, var by, var ttlMs) -> {
        Limits.check(keyspace, new Rewrite.Increment(by, ttlMs));
        yield new Write.Increment(key, by, ttlMs);
      }
      case Write.SetTtl(var _, var ttlMs) -> {
        Limits.requireTtl(ttlMs);
        yield new Write.SetTtl(key, ttlMs);
      }
      case Write.SetValue _, Write.Edited _ ->
          throw new IllegalArgumentException("no protocol can ask for " + write);
    };
  }

  private static List<Use> uses(Txn txn) {
    List<Use> uses = new ArrayList<>();
    for (Condition check : txn.conditions()) {
      uses.add(
          check instanceof Condition.IfCount is
              ? Use.read("check", is.range())
              : Use.check(check.key()));
    }
    txn.reads().forEach(key -> uses.add(Use.read(key)));
    for (Write write : txn.writes()) {
      String verb =
          switch (write) {
            case Write.Put _, Write.SetValue _, Write.Edited _ -> "put";
            case Write.Delete _ -> "delete";
            case Write.Increment _ -> "increment";
            case Write.SetTtl _ -> "ttl";
          };
      uses.add(Use.write(verb, write.key(), !(write instanceof Write.Put)));
    }
    return uses;
  }

  /// Of the user's keys, each once, and values.
  private static long bytes(Txn txn) {
    long bytes = txn.keys().stream().mapToLong(key -> key.length() - Integer.BYTES).sum();
    for (Condition check : txn.conditions()) {
      bytes += check instanceof Condition.IfValue(var _, var value) ? value.length() : 0;
      bytes += check instanceof Condition.IfCount range ? range.end().length() : 0;
    }
    for (Write write : txn.writes()) {
      bytes += write instanceof Write.Put put ? put.value().length() : 0;
    }
    return bytes;
  }
}
