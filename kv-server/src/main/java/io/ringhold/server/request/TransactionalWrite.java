package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadModifyWrite;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnCondition.IfAbsent;
import io.ringhold.txn.TxnCondition.IfHeld;
import io.ringhold.txn.TxnCondition.IfVersion;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWrite.Delete;
import io.ringhold.txn.TxnWrite.Edited;
import io.ringhold.txn.TxnWrite.Increment;
import io.ringhold.txn.TxnWrite.Put;
import io.ringhold.txn.TxnWrite.SetTtl;
import io.ringhold.txn.TxnWrite.SetValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// Runs a write as a transaction if its keys or leases can lie in different shards, even while they
/// share one, so that a retry after a split finds its result. It also runs a put that keeps an
/// expiry, because a plain put counts its TTL from when it is applied, and a batch with an edit,
/// for which a plain write has no format.
final class TransactionalWrite {
  private final List<TxnCondition> checks = new ArrayList<>();
  private final List<Integer> operationOfCheck = new ArrayList<>();

  /// For each key, the index of its last operation in the command, which overrides earlier ones.
  private final SequencedMap<Bytes, Integer> operationOfKey = new LinkedHashMap<>();

  private final Command.Write command;

  TransactionalWrite(Command.Write command) {
    this.command = command;
    List<Operation> operations = command.operations();
    for (int place = 0; place < operations.size(); place++) {
      check(place, operations.get(place).key(), operations.get(place).condition());
      if (operationOfKey.put(operations.get(place).key(), place) instanceof Integer earlier
          && (operations.get(earlier) instanceof Operation.Edit
              || operations.get(place) instanceof Operation.Edit)) {
        throw Errors.invalid(
            "DUPLICATE_KEY",
            "operations %d and %d write the same key, and one of them depends on its value; nothing was changed. Make one operation of them"
                .formatted(earlier, place));
      }
    }
  }

  static boolean isNeeded(Command.Write command, StrongWrite.Scope scope) {
    for (Operation operation : command.operations()) {
      if (hasDistantLease(operation)
          || (operation instanceof Operation.Edit && scope != StrongWrite.Scope.SINGLE)
          || (operation instanceof Operation.Put put && put.keptExpiryMs() != 0)) {
        return true;
      }
    }
    return scope == StrongWrite.Scope.ATOMIC && !PerShardWriter.shareTag(command);
  }

  private static boolean hasDistantLease(Operation operation) {
    return operation.condition() instanceof Condition.IfHeld fence
        && StorageKeys.hash(fence.lease()) != StorageKeys.hash(operation.key());
  }

  private void check(int place, Bytes key, Condition condition) {
    switch (condition) {
      case Condition.None _ -> {}
      case Condition.IfAbsent _ -> add(place, new IfAbsent(key));
      case Condition.IfVersion(var version) -> add(place, new IfVersion(key, version));
      case Condition.IfHeld(var lease, var token, var attach, var also)
          when !attach || command.operations().get(place) instanceof Operation.Delete -> {
        add(place, new IfHeld(lease, token));
        check(place, key, also);
      }
      case Condition.IfHeld _, Condition.Acquire _ ->
          throw Errors.invalid(
              "INVALID_LEASE",
              "operation %d attaches its key to a lease, so all keys of the batch need the {tag} of that lease, and the batch can have only puts and deletes; nothing was changed"
                  .formatted(place));
    }
  }

  private void add(int place, TxnCondition check) {
    checks.add(check);
    operationOfCheck.add(place);
  }

  CompletableFuture<StrongWrite.Done> commit(Requests requests, Caller caller) {
    List<Integer> places = List.copyOf(operationOfKey.values());
    var txn = new Txn(checks, List.of(), places.stream().map(this::write).toList());
    var commit =
        new TxnCommit(
            requests, caller, txn, command.identity(), operationOfCheck::get, places::get);
    return commit.start().thenApply(done -> inOrderOfOperations(requests, txn, done.writes()));
  }

  private StrongWrite.Done inOrderOfOperations(Requests requests, Txn txn, StrongWrite.Done done) {
    Map<Bytes, Integer> writeOfKey = new HashMap<>();
    txn.writes().forEach(write -> writeOfKey.put(write.key(), writeOfKey.size()));
    List<Integer> writes =
        command.operations().stream()
            .map(one -> requireNonNull(writeOfKey.get(one.key())))
            .toList();
    // A single put or delete reports only the first receipt, so that of its shard comes first.
    int shard = requests.strong().shards().shardOfStored(operationOfKey.firstEntry().getKey());
    return new StrongWrite.Done(
        writes.stream().map(done.versions()::get).toList(),
        done.receipts().stream()
            .sorted(Comparator.comparing(receipt -> receipt.shard() != shard))
            .toList(),
        writes.stream().map(done.eachExisted()::get).toList(),
        done.number());
  }

  private TxnWrite write(int place) {
    return switch (command.operations().get(place)) {
      case Operation.Put(var key, var value, var _, var ttlMs, var keptMs) ->
          keptMs == 0 ? new Put(key, value, ttlMs) : new Edited(key, value, 0, keptMs, 0);
      case Operation.Delete(var key, var _) -> new Delete(key);
      case Operation.Edit(var key, ReadModifyWrite.Increment(var by, var ttlMs), var _) ->
          new Increment(key, by, ttlMs);
      case Operation.Edit(var key, ReadModifyWrite.Ttl(var ttlMs), var _) -> new SetTtl(key, ttlMs);
      case Operation.Edit(var key, ReadModifyWrite.Value(var value), var _) ->
          new SetValue(key, value);
    };
  }
}
