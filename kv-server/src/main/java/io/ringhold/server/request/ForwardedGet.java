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

/// A get that needs no thread of its own: one that is forwarded, or one of the level `leader`.
record ForwardedGet(Requests requests, Caller caller, Bytes key, @Nullable ReadLevel level) {

  /// Does nothing and returns empty if the get is of another kind, or if it may have to wait for
  /// the meta group or the audit log.
  Optional<CompletableFuture<Result<UserEntry.Found>>> begin(String name) {
    ShardDispatcher shards = requests.strong().shards();
    RequestAuthorizer gate = requests.gate();
    boolean mayBeOffered =
        level instanceof ReadLevel.Leader || (!caller.endsHere() && shards.isElsewhere(key));
    if (!mayBeOffered || gate.audits(caller.who())) {
      return Optional.empty();
    }
    Keyspace keyspace = requests.keyspaces().find(name).orElse(null);
    if (keyspace == null) {
      return Optional.empty();
    }
    try {
      KeyAccess use =
          KeyAccess.read(
              RequestLimits.storageKey(
                  KeyspaceResolver.offering(keyspace, Requests.verbOfGet(level)), key));
      if (gate.denial(caller.who(), List.of(use)) != null) {
        return Optional.empty();
      }
      gate.admit(caller.who());
      gate.charge(caller.who(), 1, key::length);
      var offered =
          shards.offerGet(keyspace, key, StrongBackend.orLinearizable(level), caller.trip());
      return Optional.of(
          Result.ofChain(offered.thenCompose(answer -> finish(keyspace, use, answer))));
    } catch (Failure why) {
      return Optional.of(completedFuture(new Result.Failed<>(why)));
    }
  }

  /// Without an answer, or without memory for it, the key is read again by a thread that can wait.
  private CompletableFuture<Result<UserEntry.Found>> finish(
      Keyspace keyspace, KeyAccess use, Optional<QueryResult> answer) {
    if (answer.isPresent()) {
      var found = UserEntry.Found.of(key, Errors.answered(answer.get(), QueryResult.Value.class));
      long bytes = key.length() + found.bytes();
      ResponseMemory memory = caller.line().memory();
      if (memory.finds(bytes)) {
        memory.sends(bytes);
        return completedFuture(new Result.Done<>(charged(use, () -> found)));
      }
    }
    BlockingTask<UserEntry.Found> again = () -> requests.strong().get(caller, keyspace, key, level);
    return caller.aside(
        () -> charged(use, Requests.withinMemory(caller, key, again, UserEntry.Found::bytes)));
  }

  private UserEntry.Found charged(KeyAccess use, BlockingTask<UserEntry.Found> read) {
    return requests.gate().finish(caller.who(), use, read, UserEntry.Found::bytes);
  }
}
