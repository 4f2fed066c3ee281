package io.ringhold.server.request;

import com.google.common.collect.Lists;
import io.ringhold.available.Verb;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.txn.Condition;
import io.ringhold.txn.Txn;
import io.ringhold.txn.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The journey of a [Transaction]: keyspaces, limits, the gate, a coordinator.
record TransactionCall(Requests requests, Caller caller) {
  Transaction.Done run(Transaction asked) throws InterruptedException {
    Txn txn = stored(asked);
    List<Use> uses = uses(txn);
    Gate gate = requests.gate();
    gate.permit(caller.who(), uses);
    requests.keyspaces().requireTransactions();
    for (var write : asked.writes()) {
      if (write.what() instanceof Write.Put) {
        Requests.requireRoom(keyspace(write));
      }
    }
    gate.admit(caller.who());
    gate.charge(caller.who(), uses.size(), () -> bytes(txn));
    var commit = new Commit(requests, txn, asked.identity());
    Transaction.Done done =
        gate.logged(caller.who(), uses, () -> commit.run(caller, place -> place, place -> place))
            .orThrow();
    long readBytes = done.reads().stream().mapToLong(Entry.Found::bytes).sum();
    gate.charge(caller.who(), 0, () -> readBytes);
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
    return txn;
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
    return requests.keyspaces().named(caller, item.keyspace(), Verb.TRANSACTION);
  }

  private static Condition stored(Keyspace keyspace, Condition check) {
    Bytes key = Limits.storageKey(keyspace, check.key());
    return switch (check) {
      case Condition.IfAbsent _ -> new Condition.IfAbsent(key);
      case Condition.IfVersion(var _, var version) -> new Condition.IfVersion(key, version);
      case Condition.IfValue(var _, var value) -> new Condition.IfValue(key, value);
      case Condition.IfHeld(var _, var token) -> new Condition.IfHeld(key, token);
    };
  }

  private static Write stored(Keyspace keyspace, Write write) {
    Bytes key = Limits.storageKey(keyspace, write.key());
    if (!(write instanceof Write.Put(var _, var value, var ttlMs))) {
      return new Write.Delete(key);
    }
    Limits.require("the value", value.length(), keyspace.valueBytesMax(), "bytes");
    Limits.requireTtl(ttlMs);
    return new Write.Put(key, value, ttlMs);
  }

  private static List<Use> uses(Txn txn) {
    List<Use> uses = new ArrayList<>();
    txn.conditions().forEach(check -> uses.add(Use.check(check.key())));
    txn.reads().forEach(key -> uses.add(Use.read(key)));
    for (Write write : txn.writes()) {
      boolean deletes = write instanceof Write.Delete;
      uses.add(Use.write(deletes ? "delete" : "put", write.key(), deletes));
    }
    return uses;
  }

  /// Of the user's keys, each once, and values.
  private static long bytes(Txn txn) {
    long bytes = txn.keys().stream().mapToLong(key -> key.length() - Integer.BYTES).sum();
    for (Condition check : txn.conditions()) {
      bytes += check instanceof Condition.IfValue(var _, var value) ? value.length() : 0;
    }
    for (Write write : txn.writes()) {
      bytes += write instanceof Write.Put put ? put.value().length() : 0;
    }
    return bytes;
  }
}
