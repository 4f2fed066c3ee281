package io.ringhold.server.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Rewrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Checks and executes one caller's writes to a STRONG keyspace. The order is always: keyspace,
/// limits, permission, feature level and keyspace quota, rate limit, execution, audit log.
record WritePath(Requests requests, Caller caller) {
  /// Does not block. A write gets a thread only if it may have to wait: for the meta group, several
  /// shards, the audit log, an election or a lock.
  CompletableFuture<Result<Write.Done>> start(Write write) {
    Keyspace known = requests.keyspaces().find(write.keyspace()).orElse(null);
    if (known != null && write.scope() == Write.Scope.SINGLE && !requests.gate().audits(caller.who())) {
      try {
        Command.Write command = Limits.command(Keyspaces.offering(known, write.verb()), write);
        if (!WideWrite.isWide(command, write.scope())
            && admit(known, List.of(command), /* mayBlock= */ false)) {
          return Result.ofChain(offer(known, command));
        }
      } catch (Failure why) {
        return completedFuture(new Result.Failed<>(why));
      }
    }
    return caller.aside(() -> {
      Keyspace keyspace = requests.keyspaces().named(caller, write.keyspace(), write.verb());
      return write(keyspace, Limits.command(keyspace, write), write.scope());
    });
  }

  Write.Done write(Keyspace keyspace, Command.Write command, Write.Scope scope)
      throws InterruptedException {
    WideWrite wide = WideWrite.isWide(command, scope) ? new WideWrite(command) : null;
    boolean divided = wide == null && Batches.mayBeDivided(requests.strong().shards(), command, scope, caller);
    admit(keyspace, List.of(command), /* mayBlock= */ true);
    if (wide != null) {
      requests.keyspaces().requireTransactions();
      return commit(wide).orThrow();
    }
    return divided
        ? new Batches(requests.strong().shards(), (part, by) -> new WritePath(requests, by).send(keyspace, part))
            .write(command, caller)
        : send(keyspace, command).orThrow();
  }

  List<Result<Write.Done>> writeEach(Keyspace keyspace, List<Command.Write> commands)
      throws InterruptedException {
    admit(keyspace, commands, /* mayBlock= */ true);
    return caller.sideBySide(
        commands,
        command ->
            WideWrite.isWide(command, Write.Scope.SINGLE)
                ? commit(new WideWrite(command))
                : send(keyspace, command));
  }

  /// Throws if a check fails. Logging a denial can block, so without `mayBlock` a missing
  /// permission only returns false.
  boolean admit(Keyspace keyspace, List<Command.Write> commands, boolean mayBlock) {
    for (Command.Write command : commands) {
      if (mayBlock) {
        requests.gate().permit(caller.who(), Use.of(command));
      } else if (requests.gate().denial(caller.who(), Use.of(command)) != null) {
        return false;
      }
      requirePossible(keyspace, command);
    }
    requests.gate().admit(caller.who());
    return true;
  }

  /// Like [#send], but does not block.
  private CompletableFuture<Result<Write.Done>> offer(Keyspace keyspace, Command.Write command) {
    charge(command);
    Attempt<Write.Done> blocking = () -> Write.Done.of(requests.strong().write(caller, keyspace, command));
    return requests.strong().shards()
        .offer(keyspace, command, caller.trip())
        .thenCompose(outcome ->
            outcome.isPresent()
                ? completedFuture(finish(command, () -> Write.Done.of(Errors.written(outcome.get()))))
                : caller.aside(() -> finish(command, blocking).orThrow()));
  }

  /// Sends an admitted command to its shard.
  Result<Write.Done> send(Keyspace keyspace, Command.Write command) {
    return execute(command, () -> Write.Done.of(requests.strong().write(caller, keyspace, command)));
  }

  private Result<Write.Done> commit(WideWrite wide) {
    return execute(wide.command(), () -> wide.commit(requests, caller));
  }

  /// Charges an admitted command, does its work, and audits the result.
  Result<Write.Done> execute(Command.Write command, Attempt<Write.Done> work) {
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
      case Operation.Edit edit -> !(edit.rewrite() instanceof Rewrite.Ttl);
      case Operation.Delete _ -> false;
    };
  }

  private void charge(Command.Write command) {
    LongSupplier bytes = () -> command.operations().stream().mapToLong(Limits::bytes).sum();
    requests.gate().charge(caller.who(), command.operations().size(), bytes);
  }

  private Result<Write.Done> finish(Command.Write command, Attempt<Write.Done> work) {
    Result<Write.Done> result = requests.gate().logged(caller.who(), Use.of(command), work);
    // Only the shard knows how long the values are that it has written again.
    if (result instanceof Result.Done<Write.Done>(var done)
        && (command.operations().size() > 1
            || command.operations().getFirst()
                instanceof Operation.Edit(var _, Rewrite.Ttl _, var _))) {
      requests.gate().charge(caller.who(), 0, done::number);
    }
    return result;
  }
}
