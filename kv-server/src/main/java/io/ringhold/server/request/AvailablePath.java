package io.ringhold.server.request;

import static io.ringhold.server.available.AvailableNode.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.available.Change;
import io.ringhold.available.OperationContract;
import io.ringhold.available.Quorums;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Permission;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Checks and executes one caller's reads and writes of single keys of an AVAILABLE keyspace. It
/// does not block. A request gets a thread only to wait for the meta group, the audit log or
/// memory.
record AvailablePath(Requests requests, Caller caller) {
  CompletableFuture<SiblingValues> get(String name, Bytes key, int r) {
    var verb = r == 0 ? OperationContract.CONTEXT : OperationContract.CHOSEN_QUORUM;
    return keyspace(name, verb)
        .thenCompose(keyspace -> {
          AvailableBackend.In keys = requests.available().in(keyspace, caller);
          Quorums quorums = keys.quorums(r, 0);
          KeyAccess access = KeyAccess.read(RequestLimits.storageKey(keyspace, key));
          return pass(access, key.length(), () -> read(keys, key, quorums));
        });
  }

  /// Without memory for the answer, the key is read again by a thread that can wait.
  private CompletableFuture<SiblingValues> read(
      AvailableBackend.In keys, Bytes key, Quorums quorums) {
    return keys.get(key, quorums)
        .thenCompose(values -> {
          long bytes = key.length() + values.bytes();
          ResponseMemory memory = caller.call().memory();
          if (memory.tryReserve(bytes)) {
            memory.sends(bytes);
            return completedFuture(values);
          }
          BlockingTask<SiblingValues> again = () -> await(keys.get(key, quorums));
          return onThread(Requests.withinMemory(caller, key, again, SiblingValues::bytes));
        });
  }

  CompletableFuture<SiblingValues> update(AvailableWrite update) {
    return keyspace(update.keyspace(), update.verb())
        .thenCompose(keyspace -> update(keyspace, update));
  }

  private CompletableFuture<SiblingValues> update(Keyspace keyspace, AvailableWrite update) {
    KeyAccess access =
        KeyAccess.write(
            "update", RequestLimits.storageKey(keyspace, update.key()), update.takesAway());
    RequestLimits.require("the value", update.change().bytes(), keyspace.valueBytesMax(), "bytes");
    if (update.replaces() && !update.context().isEmpty()) {
      throw Errors.invalid("INVALID_CONTEXT", "give either a context or replace, not both");
    }
    AvailableBackend.In keys = requests.available().in(keyspace, caller);
    Quorums quorums = keys.quorums(0, update.w());
    long bytes = (long) update.key().length() + update.change().bytes();
    return pass(
        access,
        bytes,
        () ->
            keys.update(update, quorums, requests.nowMs().getAsLong())
                .thenApply(values -> shown(update.change(), access, values, bytes)));
  }

  private SiblingValues shown(
      Change change, KeyAccess access, SiblingValues values, long requestBytes) {
    // A restore does not use the values, so it must not fail for lack of memory for them.
    if (change instanceof Change.Restore
        || !requests.authorizer().permits(caller.who(), Permission.READ, access)) {
      return SiblingValues.HIDDEN;
    }
    ResponseMemory memory = caller.call().memory();
    // An answer that is no larger than its request takes that request's room.
    if (values.bytes() > requestBytes && !memory.tryReserveAfterWrite(values.bytes())) {
      throw Errors.unconfirmed(
          "the write was applied, but this node has no memory left for the values that the key has now");
    }
    memory.sends(values.bytes());
    return values;
  }

  private CompletableFuture<Keyspace> keyspace(String name, OperationContract verb) {
    KeyspaceResolver keyspaces = requests.keyspaces();
    return keyspaces
        .find(name)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> onThread(() -> keyspaces.named(caller, name)))
        .thenApply(keyspace -> KeyspaceResolver.offering(keyspace, verb));
  }

  /// Like [RequestAuthorizer#pass], which blocks when it logs a request or a denial.
  private CompletableFuture<SiblingValues> pass(
      KeyAccess access, long bytes, Supplier<CompletableFuture<SiblingValues>> work) {
    RequestAuthorizer authorizer = requests.authorizer();
    var who = caller.who();
    if (authorizer.audits(who) || authorizer.denial(who, List.of(access)) != null) {
      return onThread(
          () -> authorizer.pass(who, access, bytes, () -> await(work.get()), SiblingValues::bytes));
    }
    authorizer.admit(who);
    authorizer.charge(who, 1, () -> bytes);
    return work.get()
        .thenApply(values -> authorizer.finish(who, access, () -> values, SiblingValues::bytes));
  }

  private <T> CompletableFuture<T> onThread(BlockingTask<T> work) {
    return caller.runAsync(work).thenApply(Result::orThrow);
  }
}
