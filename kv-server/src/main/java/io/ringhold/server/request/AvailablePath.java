package io.ringhold.server.request;

import io.ringhold.available.Change;
import io.ringhold.available.OperationContract;
import io.ringhold.available.Quorums;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Permission;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Checks and executes one caller's reads and writes of single keys of an AVAILABLE keyspace. It
/// does not block: only a wait for the meta group, the audit log or memory takes a thread.
record AvailablePath(Requests requests, Caller caller) {
  CompletableFuture<SiblingValues> get(String name, Bytes key, int r) {
    var verb = r == 0 ? OperationContract.CONTEXT : OperationContract.CHOSEN_QUORUM;
    return requests
        .keyspaces()
        .within(
            caller,
            name,
            verb,
            keyspace -> {
              AvailableBackend.In keys = requests.available().in(keyspace, caller);
              Quorums quorums = keys.quorums(r, 0);
              KeyAccess access = KeyAccess.read(RequestLimits.storageKey(keyspace, key));
              return pass(
                  access,
                  key.length(),
                  () ->
                      caller.readWithinMemory(
                          () -> keys.get(key, quorums), values -> key.length() + values.bytes()));
            });
  }

  CompletableFuture<SiblingValues> update(AvailableWrite update) {
    return requests
        .keyspaces()
        .within(caller, update.keyspace(), update.verb(), keyspace -> update(keyspace, update));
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
    // A response that is no larger than its request reuses the memory reserved for the request.
    if (values.bytes() > requestBytes && !memory.tryReserveAfterWrite(values.bytes())) {
      throw Errors.unconfirmed(
          "the write was applied, but this node has no memory left for the values that the key has now");
    }
    memory.sends(values.bytes());
    return values;
  }

  private CompletableFuture<SiblingValues> pass(
      KeyAccess access, long bytes, Supplier<CompletableFuture<SiblingValues>> work) {
    return requests.authorizer().pass(caller.who(), access, bytes, work, SiblingValues::bytes);
  }
}
