package io.ringhold.server.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Serves a get without a thread of its own, if it is forwarded, has the read level `leader`, or is
/// linearizable and was begun together with other requests.
record NonBlockingGet(Requests requests, Caller caller, Bytes key, @Nullable ReadLevel level) {

  /// Does nothing and returns empty if the get is of another kind, or if it may have to wait for
  /// the meta group or the audit log.
  Optional<CompletableFuture<Result<UserEntry.Found>>> begin(String name) {
    ShardDispatcher shards = requests.strong().shards();
    RequestAuthorizer authorizer = requests.authorizer();
    boolean mayBeOffered =
        level instanceof ReadLevel.Leader
            || (caller.readBatch() != null
                && StrongBackend.orLinearizable(level) instanceof ReadLevel.Linearizable)
            || (!caller.endsHere() && shards.isElsewhere(key));
    if (!mayBeOffered || authorizer.audits(caller.who())) {
      return Optional.empty();
    }
    Keyspace keyspace = requests.keyspaces().find(name).orElse(null);
    if (keyspace == null) {
      return Optional.empty();
    }
    try {
      KeyAccess access =
          KeyAccess.read(
              RequestLimits.storageKey(
                  KeyspaceResolver.offering(keyspace, Requests.verbOfGet(level)), key));
      if (authorizer.denial(caller.who(), List.of(access)) != null) {
        return Optional.empty();
      }
      authorizer.admit(caller.who());
      authorizer.charge(caller.who(), 1, key::length);
      var offered =
          shards.offerGet(
              keyspace, key, StrongBackend.orLinearizable(level), caller.dispatchContext());
      return Optional.of(
          Result.ofChain(offered.thenCompose(answer -> finish(keyspace, access, answer))));
    } catch (Failure why) {
      return Optional.of(completedFuture(new Result.Failed<>(why)));
    }
  }

  /// Without an answer, or without memory for it, the key is read again by a thread that can wait.
  private CompletableFuture<Result<UserEntry.Found>> finish(
      Keyspace keyspace, KeyAccess access, Optional<QueryResult> answer) {
    if (answer.isPresent()) {
      var found = UserEntry.Found.of(key, Errors.answered(answer.get(), QueryResult.Value.class));
      long bytes = key.length() + found.bytes();
      ResponseMemory memory = caller.call().memory();
      if (memory.tryReserve(bytes)) {
        memory.sends(bytes);
        return completedFuture(new Result.Done<>(charged(access, () -> found)));
      }
    }
    BlockingTask<UserEntry.Found> again = () -> requests.strong().get(caller, keyspace, key, level);
    return caller.runAsync(
        () -> charged(access, Requests.withinMemory(caller, key, again, UserEntry.Found::bytes)));
  }

  private UserEntry.Found charged(KeyAccess access, BlockingTask<UserEntry.Found> read) {
    return requests.authorizer().finish(caller.who(), access, read, UserEntry.Found::bytes);
  }
}
