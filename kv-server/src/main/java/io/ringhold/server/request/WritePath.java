package io.ringhold.server.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadModifyWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Checks and executes one caller's writes to a STRONG keyspace. The order is always: keyspace,
/// limits, permission, feature level and keyspace quota, rate limit, execution, audit log.
record WritePath(Requests requests, Caller caller) {
  /// Does not block. A write gets a thread only if it may have to wait: for the meta group, several
  /// shards, the audit log, an election or a lock.
  CompletableFuture<Result<StrongWrite.Done>> start(StrongWrite write) {
    Keyspace known = requests.keyspaces().find(write.keyspace()).orElse(null);
    if (known != null
        && write.scope() == StrongWrite.Scope.SINGLE
        && !requests.authorizer().audits(caller.who())) {
      try {
        Command.Write command =
            RequestLimits.command(KeyspaceResolver.offering(known, write.verb()), write);
        if (!TransactionalWrite.isNeeded(command, write.scope())
            && admit(known, List.of(command), /* mayBlock= */ false)) {
          return Result.ofChain(offer(known, command));
        }
      } catch (Failure why) {
        return completedFuture(new Result.Failed<>(why));
      }
    }
    return caller.runAsync(() -> {
      Keyspace keyspace = requests.keyspaces().named(caller, write.keyspace(), write.verb());
      return write(keyspace, RequestLimits.command(keyspace, write), write.scope());
    });
  }

  StrongWrite.Done write(Keyspace keyspace, Command.Write command, StrongWrite.Scope scope)
      throws InterruptedException {
    TransactionalWrite txn =
        TransactionalWrite.isNeeded(command, scope) ? new TransactionalWrite(command) : null;
    boolean divided =
        txn == null
            && PerShardWriter.mayBeDivided(requests.strong().shards(), command, scope, caller);
    admit(keyspace, List.of(command), /* mayBlock= */ true);
    if (txn != null) {
      requests.keyspaces().requireTransactions();
      return commit(txn).orThrow();
    }
    return divided
        ? new PerShardWriter(
                requests.strong().shards(),
                (part, by) -> new WritePath(requests, by).send(keyspace, part))
            .write(command, caller)
        : send(keyspace, command).orThrow();
  }

  List<Result<StrongWrite.Done>> writeEach(Keyspace keyspace, List<Command.Write> commands)
      throws InterruptedException {
    admit(keyspace, commands, /* mayBlock= */ true);
    return caller.inParallel(
        commands,
        command ->
            TransactionalWrite.isNeeded(command, StrongWrite.Scope.SINGLE)
                ? commit(new TransactionalWrite(command))
                : send(keyspace, command));
  }

  /// Throws if a check fails. Logging a denial can block, so without `mayBlock` a missing
  /// permission only returns false.
  boolean admit(Keyspace keyspace, List<Command.Write> commands, boolean mayBlock) {
    for (Command.Write command : commands) {
      if (mayBlock) {
        requests.authorizer().permit(caller.who(), KeyAccess.of(command));
      } else if (requests.authorizer().denial(caller.who(), KeyAccess.of(command)) != null) {
        return false;
      }
      requirePossible(keyspace, command);
    }
    requests.authorizer().admit(caller.who());
    return true;
  }

  /// Like [#send], but does not block.
  private CompletableFuture<Result<StrongWrite.Done>> offer(
      Keyspace keyspace, Command.Write command) {
    charge(command);
    BlockingTask<StrongWrite.Done> blocking =
        () -> StrongWrite.Done.of(requests.strong().write(caller, keyspace, command));
    return requests
        .strong()
        .shards()
        .offer(keyspace, command, caller.dispatchContext())
        .thenCompose(outcome ->
            outcome.isPresent()
                ? completedFuture(
                    finish(command, () -> StrongWrite.Done.of(Errors.written(outcome.get()))))
                : caller.runAsync(() -> finish(command, blocking).orThrow()));
  }

  /// Sends an admitted command to its shard.
  Result<StrongWrite.Done> send(Keyspace keyspace, Command.Write command) {
    return execute(
        command, () -> StrongWrite.Done.of(requests.strong().write(caller, keyspace, command)));
  }

  private Result<StrongWrite.Done> commit(TransactionalWrite txn) {
    return execute(txn.command(), () -> txn.commit(requests, caller));
  }

  /// Charges an admitted command, does its work, and audits the result.
  Result<StrongWrite.Done> execute(Command.Write command, BlockingTask<StrongWrite.Done> work) {
    charge(command);
    return finish(command, work);
  }

  private void requirePossible(Keyspace keyspace, Command.Write command) {
    for (Operation operation : command.operations()) {
      if (operation.condition() instanceof Condition.IfHeld
          || operation.condition() instanceof Condition.Acquire) {
        requests.keyspaces().requireLeasesAndHistories();
      }
      if (operation instanceof Operation.Edit) {
        requests.keyspaces().requireEdits();
      }
      if (mayGrow(operation)) {
        requireRoom(keyspace);
      }
    }
  }

  static void requireRoom(Keyspace keyspace) {
    if (keyspace.full()) {
      throw Errors.keyspaceFull(
          "keyspace %s has reached its quota of %s, so this put is refused; reads and deletes still work. Delete keys, or raise the quota with: kv keyspace quota %s"
              .formatted(keyspace.name(), keyspace.quota().asQuota(), keyspace.name()));
    }
  }

  private static boolean mayGrow(Operation operation) {
    return switch (operation) {
      case Operation.Put _ -> true;
      case Operation.Edit edit -> !(edit.rewrite() instanceof ReadModifyWrite.Ttl);
      case Operation.Delete _ -> false;
    };
  }

  private void charge(Command.Write command) {
    LongSupplier bytes = () -> command.operations().stream().mapToLong(RequestLimits::bytes).sum();
    requests.authorizer().charge(caller.who(), command.operations().size(), bytes);
  }

  private Result<StrongWrite.Done> finish(
      Command.Write command, BlockingTask<StrongWrite.Done> work) {
    Result<StrongWrite.Done> result =
        requests.authorizer().logged(caller.who(), KeyAccess.of(command), work);
    // Only the shard knows how long the values are that it has written again.
    if (result instanceof Result.Done<StrongWrite.Done>(var done)
        && (command.operations().size() > 1
            || command.operations().getFirst()
                instanceof Operation.Edit(var _, ReadModifyWrite.Ttl _, var _))) {
      requests.authorizer().charge(caller.who(), 0, done::number);
    }
    return result;
  }
}
